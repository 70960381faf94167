package dev.balsa.chaos.cluster;

import java.io.IOException;

/**
 * A node that a {@link ControlScript} starts and stops.
 *
 * @param number the node's number, starting at 1
 */
record ScriptedMachine(ControlScript script, int number) implements Machine {
    @Override
    public void start() throws IOException {
        sendCommand("start");
    }

    @Override
    public boolean isAlive() {
        try {
            return script.ask("alive", Integer.toString(number));
        } catch (IOException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    @Override
    public void kill() {
        insist("kill");
    }

    @Override
    public void stop() {
        insist("stop");
    }

    @Override
    public void pause() throws IOException {
        sendCommand("pause");
    }

    @Override
    public void resume() throws IOException {
        sendCommand("resume");
    }

    private void sendCommand(String word) throws IOException {
        script.invoke(word, Integer.toString(number));
    }

    private void insist(String word) {
        try {
            sendCommand(word);
        } catch (IOException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }
}
