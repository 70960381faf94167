"""A certificate for one run, used by both servers and clients."""

import subprocess
from pathlib import Path

from harness.machine import MachineError


class Certificate:
    """A self-signed certificate that also serves as the CA."""

    def __init__(self, directory: Path) -> None:
        self.certificate = str(directory / "bench.crt")
        self.key = str(directory / "bench.key")
        command = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "1",
                   "-subj", "/CN=bench", "-keyout", self.key, "-out", self.certificate]
        try:
            subprocess.run(command, capture_output=True, check=True)
        except (OSError, subprocess.CalledProcessError) as error:
            raise MachineError(f"--tls needs openssl to make a certificate: {error}") from error

    def server_words(self, port: int) -> list[str]:
        return ["--tls-port", str(port), "--tls-cert-file", self.certificate, "--tls-key-file", self.key, "--tls-ca-cert-file", self.certificate]

    def client_words(self) -> list[str]:
        return ["--tls", "--cert", self.certificate, "--key", self.key, "--cacert", self.certificate]
