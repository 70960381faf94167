package dev.balsa.chaos.simulation;

import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.BlockTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.ExpressionStatementTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IfTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.StatementTree;
import com.sun.source.tree.ThrowTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * Finds the mutants of the methods in a source file: a condition that is always or never true, a dropped operand of
 * {@code &&} or {@code ||}, a moved boundary, a dropped {@code + 1} or {@code - 1}, and a dropped statement. It leaves
 * out log messages, which decide nothing, and checks for null, whose mutants any test finds.
 */
@SuppressWarnings("VoidMissingNullable")
final class MutantFinder extends TreeScanner<@Nullable Void, @Nullable Void> {
    private static final String SWITCH = MutantSwitch.class.getName();
    private static final Pattern LOG =
            Pattern.compile("(LOG|log)\\.(trace|debug|info|warn|error|atLevel)\\(.*", Pattern.DOTALL);
    /** Also the conditions that bind or assign a variable, which would not compile inside a call. */
    private static final Pattern UNCHANGED_CONDITION = Pattern.compile("\\bnull\\b|instanceof|[^=!<>]=[^=]");

    private static final int SHOWN_MAX = 90;

    private final Path source;
    private final String text;
    private final CompilationUnitTree unit;
    private final SourcePositions positions;
    private final List<Mutant> found = new ArrayList<>();
    private final Set<String> locals = new HashSet<>();
    private final Map<String, Integer> names = new HashMap<>();
    private String method = "";
    private boolean inMethod;

    private MutantFinder(Path source, CompilationUnitTree unit, SourcePositions positions) throws IOException {
        this.source = source;
        this.text = Files.readString(source);
        this.unit = unit;
        this.positions = positions;
    }

    static List<Mutant> find(List<Path> sources) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<Mutant> all = new ArrayList<>();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            for (CompilationUnitTree unit : task.parse()) {
                MutantFinder finder = new MutantFinder(
                        files.asPath(unit.getSourceFile()),
                        unit,
                        Trees.instance(task).getSourcePositions());
                finder.scan(unit, null);
                all.addAll(finder.found);
            }
        }
        return all;
    }

    /** Constructors are left out, because their assignments are required. */
    @Override
    public @Nullable Void visitMethod(MethodTree tree, @Nullable Void unused) {
        boolean outer = inMethod;
        inMethod = tree.getReturnType() != null && !tree.getName().contentEquals("toString");
        if (!outer) {
            locals.clear();
            method = String.valueOf(source.getFileName()).replace("java", tree.getName());
        }
        super.visitMethod(tree, null);
        inMethod = outer;
        return null;
    }

    @Override
    public @Nullable Void visitVariable(VariableTree variable, @Nullable Void unused) {
        locals.add(variable.getName().toString());
        return super.visitVariable(variable, null);
    }

    @Override
    public @Nullable Void visitThrow(ThrowTree statement, @Nullable Void unused) {
        return null;
    }

    @Override
    public @Nullable Void visitBlock(BlockTree block, @Nullable Void unused) {
        for (StatementTree statement : block.getStatements()) {
            if (LOG.matcher(textOf(statement)).matches()) {
                continue;
            }
            if (statement instanceof ExpressionStatementTree effect
                    && !(effect.getExpression() instanceof AssignmentTree assignment
                            && locals.contains(textOf(assignment.getVariable())))) {
                wrap(statement, "drop", "if (!" + SWITCH + ".isActive(#)) {", "}");
            }
            scan(statement, null);
        }
        return null;
    }

    @Override
    public @Nullable Void visitIf(IfTree branch, @Nullable Void unused) {
        ExpressionTree condition = ((ParenthesizedTree) branch.getCondition()).getExpression();
        force(condition, true);
        force(condition, false);
        return super.visitIf(branch, null);
    }

    @Override
    public @Nullable Void visitConditionalExpression(ConditionalExpressionTree choice, @Nullable Void unused) {
        force(choice.getCondition(), true);
        force(choice.getCondition(), false);
        return super.visitConditionalExpression(choice, null);
    }

    @Override
    public @Nullable Void visitBinary(BinaryTree operation, @Nullable Void unused) {
        switch (operation.getKind()) {
            case CONDITIONAL_AND, CONDITIONAL_OR -> {
                for (ExpressionTree operand : List.of(operation.getLeftOperand(), operation.getRightOperand())) {
                    if (operand.getKind() != operation.getKind()) {
                        force(operand, operation.getKind() == Tree.Kind.CONDITIONAL_AND);
                    }
                }
            }
            case LESS_THAN, GREATER_THAN_EQUAL -> moveBoundary(operation, -1);
            case GREATER_THAN, LESS_THAN_EQUAL -> moveBoundary(operation, 1);
            case PLUS, MINUS -> {
                if (operation.getRightOperand() instanceof LiteralTree one && Objects.equals(one.getValue(), 1)) {
                    add(
                            operation,
                            "drop the 1 of",
                            new Mutant.Edit(start(one), end(one), Integer.MAX_VALUE, SWITCH + ".one(#)"));
                }
            }
            default -> {}
        }
        return super.visitBinary(operation, null);
    }

    private void force(ExpressionTree condition, boolean value) {
        if (!UNCHANGED_CONDITION.matcher(textOf(condition)).find()) {
            wrap(condition, value ? "always" : "never", SWITCH + ".force(#, " + value + ", ", ")");
        }
    }

    /** Turns {@code a < b} into {@code compare(#, tie, a, b) < 0}. */
    private void moveBoundary(BinaryTree comparison, int tie) {
        int from = end(comparison.getLeftOperand());
        int to = start(comparison.getRightOperand());
        add(
                comparison,
                "invert at equality",
                opening(comparison, SWITCH + ".compare(#, " + tie + ", "),
                new Mutant.Edit(from, to, 0, ", "),
                closing(comparison, ")" + text.substring(from, to) + "0"));
    }

    private void wrap(Tree tree, String change, String before, String after) {
        add(tree, change, opening(tree, before), closing(tree, after));
    }

    /** Outer mutants are found first, so they open first and close last. */
    private Mutant.Edit opening(Tree tree, String inserted) {
        return new Mutant.Edit(start(tree), start(tree), 1 + found.size(), inserted);
    }

    private Mutant.Edit closing(Tree tree, String inserted) {
        return new Mutant.Edit(end(tree), end(tree), -1 - found.size(), inserted);
    }

    private void add(Tree tree, String change, Mutant.Edit... edits) {
        if (inMethod) {
            String shown = textOf(tree).replaceAll("\\s+", " ");
            String name = method + ": " + change + " "
                    + (shown.length() > SHOWN_MAX ? shown.substring(0, SHOWN_MAX) + " ..." : shown);
            int occurrence = names.merge(name, 1, Integer::sum);
            found.add(new Mutant(
                    source,
                    unit.getLineMap().getLineNumber(start(tree)),
                    occurrence == 1 ? name : name + " [" + occurrence + "]",
                    List.of(edits)));
        }
    }

    private int start(Tree tree) {
        return (int) positions.getStartPosition(unit, tree);
    }

    private int end(Tree tree) {
        return (int) positions.getEndPosition(unit, tree);
    }

    private String textOf(Tree tree) {
        return text.substring(start(tree), end(tree));
    }
}
