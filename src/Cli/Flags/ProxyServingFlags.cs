using System.Net;
using Keelson.EtcdServer.Flags;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Options;
using Microsoft.Extensions.Logging;

namespace Keelson.Cli.Flags;

/// <summary>How a gRPC proxy serves its clients. Each flag stands for one of the store's, which checks it.</summary>
internal sealed class ProxyServingFlags
{
    private readonly Option<bool> _autoTls =
        Define.Flag<bool>("--auto-tls", "Serve TLS with a self-signed certificate.");

    private readonly (Option<string?> Own, string Stores)[] _passed =
    [
        Pass("--cert-file", "Serving certificate."),
        Pass("--key-file", "Private key for --cert-file."),
        Pass("--trusted-ca-file", "Require client certificates signed by this CA bundle."),
        Pass("--client-crl-file", "Revocation list for client certificates."),
        Pass("--listen-cipher-suites", "Comma-separated cipher suites for TLS 1.2.", "--cipher-suites"),
        Pass("--tls-min-version", "Minimum TLS version: TLS1.2 or TLS1.3."),
        Pass("--tls-max-version", "Maximum TLS version: TLS1.2 or TLS1.3."),
        Pass("--self-signed-cert-validity", "Validity of the --auto-tls certificate, in years."),
        (Define.Folder("--data-dir", "Directory for the --auto-tls certificate. Defaults to default.proxy."),
            "--data-dir"),
        Pass("--metrics-addr", "Extra URL that serves only health and metrics.", "--listen-metrics-urls"),
        Pass("--max-send-bytes", "Maximum request size in bytes. Defaults to 2 MiB.", "--max-request-bytes"),
        Pass("--max-concurrent-streams", "Maximum concurrent streams per connection."),
        Pass("--grpc-keepalive-interval", "Interval between pings to idle clients."),
        Pass("--grpc-keepalive-timeout", "Timeout for pings to clients."),
        Pass("--grpc-keepalive-min-time", "Ignored: client pings are always accepted."),
    ];

    public void AddTo(Command command) =>
        command.AddFlags(HelpGroup.Serving, [_autoTls, .. _passed.Select(static flag => flag.Own)]);

    /// <exception cref="IOException">A value is wrong.</exception>
    public StoreServerOptions Read(ParseResult flags, IPEndPoint listen, ILogger logger)
    {
        bool isSecure = flags.GetValue(_autoTls) || ((string[])["--cert-file", "--key-file", "--trusted-ca-file"])
            .Any(name => flags.GetValue<string?>(name) is { Length: > 0 });
        string url = $"{(isSecure ? "https" : "http")}://{listen}";
        string[] arguments =
        [
            $"--listen-client-urls={url}", $"--advertise-client-urls={url}", $"--auto-tls={flags.GetValue(_autoTls)}",
            "--data-dir=default.proxy", $"--max-request-bytes={2 << 20}",
            .. _passed.Where(flag => flags.GetValue(flag.Own) is not null)
                .Select(flag => $"{flag.Stores}={flags.GetValue(flag.Own)}"),
        ];
        OptionsReading reading = OptionsReader.Read(arguments, new Dictionary<string, string>(), static _ => "");
        if (reading is OptionsReading.Serve serve)
        {
            logger.LogWarnings(serve.Warnings);
            return serve.Options;
        }

        throw new IOException(_passed.Aggregate(
            string.Join('\n', ((OptionsReading.Refuse)reading).Faults),
            static (text, flag) => text.Replace(flag.Stores[1..], flag.Own.Name[1..], StringComparison.Ordinal)));
    }

    private static (Option<string?> Own, string Stores) Pass(string name, string description, string? stores = null) =>
        (Define.Flag<string?>(name, description), stores ?? name);
}
