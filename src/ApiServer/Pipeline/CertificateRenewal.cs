using System.Security.Cryptography;
using Keelson.ApiServer.Certificates;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport.Certificates;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Pipeline;

/// <summary>Renews the certificates of a server that runs for years, and the administrator's kubeconfig.</summary>
/// <param name="kubeconfig">Null for none.</param>
internal sealed class CertificateRenewal(CertificateFiles files, string? kubeconfig, string server, ILogger logger)
    : IAsyncDisposable
{
    /// <summary>Short enough to catch up soon after the clock was set or the machine was suspended.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(10);

    private ITimer? _timer;
    private string _written = "";

    /// <exception cref="IOException">The kubeconfig cannot be written.</exception>
    public void Start()
    {
        WriteKubeconfig();
        files.Reloaded += WriteKubeconfig;
        _timer = files.Time.CreateTimer(_ => Renew(), null, Period, Period);
    }

    public ValueTask DisposeAsync() => _timer?.DisposeAsync() ?? default;

    private void Renew()
    {
        List<string> errors = files.Renew();
        try
        {
            WriteKubeconfig();
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException or CryptographicException)
        {
            errors.Add($"{kubeconfig}: {exception.Message}");
        }

        if (errors.Count > 0)
        {
            logger.CertificatesNotRenewed(string.Join("; ", errors));
        }
        else
        {
            logger.Recovered(nameof(ApiLogMessages.CertificatesNotRenewed));
        }
    }

    /// <summary>Only for new certificates: people change the file, for example to choose a namespace.</summary>
    private void WriteKubeconfig()
    {
        string cas = files.ServerCAs.Pem;
        if (kubeconfig is not null && files.LoadAdmin() is var admin && admin.SerialNumber + cas != _written)
        {
            KubeconfigWriter.Write(kubeconfig, server, cas, admin);
            _written = admin.SerialNumber + cas;
        }
    }
}
