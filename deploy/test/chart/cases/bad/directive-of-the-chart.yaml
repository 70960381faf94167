# config.port is set by service.port: remove it from config

config: {port: 7000}
