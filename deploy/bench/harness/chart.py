"""Draws ratios as a bar chart."""

from html import escape

WIDTH, LABEL_WIDTH, MARGIN = 660, 190, 16
TOP, ROW_HEIGHT, BAR_HEIGHT, SECTION_GAP = 52, 24, 18, 10
VALUE_WIDTH = 40


def svg(title: str, sections: dict[str, dict[str, float]]) -> str:
    """Returns a chart with a bar for each label of each section, and a line at the ratio 1."""
    unit = (WIDTH - LABEL_WIDTH - VALUE_WIDTH - MARGIN) / max(1, *(ratio for bars in sections.values() for ratio in bars.values()))
    lines, y = [], TOP
    for heading, bars in sections.items():
        lines.append(f'<text x="{MARGIN}" y="{y}" font-weight="bold">{escape(heading)}</text>')
        for label, ratio in bars.items():
            y += ROW_HEIGHT
            lines.append(f'<text x="{LABEL_WIDTH - 10}" y="{y}" text-anchor="end">{escape(label)}</text>'
                         f'<rect x="{LABEL_WIDTH}" y="{y - BAR_HEIGHT + 4}" width="{ratio * unit:.0f}" height="{BAR_HEIGHT}" fill="#8a5a14"/>'
                         f'<text x="{WIDTH - MARGIN}" y="{y}" text-anchor="end">{ratio:.2f}</text>')
        y += ROW_HEIGHT + SECTION_GAP
    one = round(LABEL_WIDTH + unit)
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{y - MARGIN}" font-family="sans-serif" font-size="13" fill="#222">',
        '<rect width="100%" height="100%" fill="#fff"/>',
        f'<text x="{MARGIN}" y="24" font-size="15">{escape(title)}</text>',
        *lines,
        f'<line x1="{one}" x2="{one}" y1="{TOP + 4}" y2="{y - ROW_HEIGHT}" stroke="#222" stroke-dasharray="4"/>',
        f'<text x="{one}" y="{TOP}" text-anchor="middle">Redis = 1</text>',
        "</svg>\n"])
