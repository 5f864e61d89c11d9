using System.Diagnostics.Metrics;
using Keelson.Client;
using Keelson.Client.Machines;
using Keelson.NodeAgent.Credentials;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Nodes;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent;

/// <summary>Obtains the node's client certificate for the API server, and renews it in time.</summary>
/// <param name="options">How the node reaches the cluster. Its kubeconfig need not exist yet.</param>
/// <param name="bootstrap">A kubeconfig with a bootstrap token; null for none. Only read when it is needed.</param>
public sealed class NodeCredentials(string node, ClientOptions options, string? bootstrap)
{
    private const string Advice = "join again with a new token, which `keelson token create` prints on a master";

    /// <summary>Timers stop while a machine sleeps, and its wall clock may be changed.</summary>
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromMinutes(1);

    private readonly CredentialFiles _files = new(
        options.Kubeconfig ?? throw new ArgumentException("expected the path of a kubeconfig", nameof(options)));

    private DateTimeOffset? _end;
    private long _failures;

    private string User => $"system:node:{node}";

    private DateTimeOffset Now => options.Time.GetUtcNow();

    /// <summary>Adds the kubelet's metrics about its client certificate.</summary>
    internal void AddTo(Meter meter)
    {
        meter.CreateObservableGauge(
            "kubelet_certificate_manager_client_ttl_seconds",
            () => _end is { } end ? [new Measurement<double>((end - Now).TotalSeconds)] : (Measurement<double>[])[],
            null,
            "Time until the node's client certificate expires.");
        meter.CreateObservableCounter(
            "kubelet_certificate_manager_client_expiration_renew_errors", () => _failures, null, "Failed renewals.");
    }

    /// <summary>Returns when the kubeconfig is usable. Waits while no API server responds.</summary>
    /// <exception cref="IOException">No certificate is to be had; the message says what to do.</exception>
    /// <exception cref="FormatException">A kubeconfig has a mistake.</exception>
    /// <exception cref="ApiException">The certificate has expired, and this machine was removed.</exception>
    public async Task PrepareAsync(CancellationToken cancellation)
    {
        (string? error, bool isOwnExpired) = Inspect();
        if (error is null || (isOwnExpired && await TryRenewExpiredAsync(cancellation)))
        {
            return;
        }

        if (!File.Exists(bootstrap))
        {
            string missing = bootstrap is null ? "--bootstrap-kubeconfig" : bootstrap;
            throw new IOException($"{error}, and there is no {missing}: {Advice}");
        }

        try
        {
            ApiClient client = ApiClient.Connect(options with { Kubeconfig = bootstrap });
            _files.Create(await OrderAsync(client, cancellation), bootstrap);
        }
        catch (ApiException exception)
            when (MachineRegister.IsNameInUse(exception) || MachineRegister.IsNameKept(exception))
        {
            throw new NodeNameRefusedException(exception.Message, exception);
        }
        catch (ApiException exception) when (exception.Code is 401 or 403)
        {
            string refusal = exception.Code == 401 ? "has expired or is unknown" : $"is refused ({exception.Message})";
            throw new IOException($"{error}, and the token in {bootstrap} {refusal}: {Advice}", exception);
        }
    }

    /// <summary>Renews a certificate that came by <see cref="PrepareAsync"/>, until it is cancelled.</summary>
    /// <param name="client">The node's. It takes each new certificate from the file by itself.</param>
    public async Task RenewAsync(ApiClient client, CancellationToken cancellation)
    {
        while (true)
        {
            TimeSpan delay = CheckPeriod;
            try
            {
                delay = await RenewIfDueAsync(client, cancellation);
                options.Logger.Recovered(nameof(NodeLogMessages.CertificateNotRenewed));
            }
            catch (Exception exception) when (exception is IOException or FormatException or ApiException
                or UnauthorizedAccessException)
            {
                _failures++;
                options.Logger.CertificateNotRenewed(exception.Message);
            }

            await Task.Delay(delay, options.Time, cancellation);
        }
    }

    /// <param name="issuer">The subject of a CA.</param>
    /// <exception cref="IOException">Another CA has signed the new certificate too.</exception>
    internal async Task RenewUnlessSignedByAsync(string issuer, ApiClient client, CancellationToken cancellation)
    {
        if (_files.Read()?.Issuer != issuer)
        {
            string pair = await OrderAsync(client, cancellation);
            _files.Replace(ClientCertificate.Of(pair, pair).Issuer == issuer
                ? pair
                : throw new IOException($"the node's new certificate is not signed by {issuer}"));
            options.Logger.CertificateRenewed(node);
        }
    }

    /// <returns>The delay until the next check.</returns>
    private async Task<TimeSpan> RenewIfDueAsync(ApiClient client, CancellationToken cancellation)
    {
        if (_files.Read() is not { IsOwn: true } present)
        {
            return CheckPeriod;
        }

        _end = present.End;
        if (present.Renewal - Now is { Ticks: > 0 } left)
        {
            return left < CheckPeriod ? left : CheckPeriod;
        }

        if (present.End <= Now)
        {
            await PrepareAsync(cancellation);
        }
        else
        {
            _files.Replace(await OrderAsync(client, cancellation));
        }

        options.Logger.CertificateRenewed(node);
        return CheckPeriod;
    }

    /// <summary>The masters renew the expired certificate of an autonomous node, and refuse every other.</summary>
    private async Task<bool> TryRenewExpiredAsync(CancellationToken cancellation)
    {
        try
        {
            _files.Replace(await OrderAsync(ApiClient.Connect(options), cancellation));
            return true;
        }
        catch (ApiException refusal)
            when (refusal.Code == 401 && (File.Exists(bootstrap) || !MachineRegister.ProvesRemoval(refusal)))
        {
            return false;
        }
    }

    private Task<string> OrderAsync(ApiClient client, CancellationToken cancellation) =>
        new CertificateOrder(client, User, options.Time, options.Logger).RunAsync(cancellation);

    /// <summary>Why the kubeconfig is of no use, or null; and whether the node's own certificate has expired.</summary>
    private (string? Error, bool IsOwnExpired) Inspect()
    {
        try
        {
            return _files.Read() switch
            {
                { } present when present.End <= Now =>
                    ($"the node's certificate expired at {present.End:u}", present.IsOwn && present.User == User),
                { IsOwn: true } present when present.User != User =>
                    ($"the node's certificate is for {present.User}, not for {User}", false),
                _ => (null, false),
            };
        }
        catch (Exception exception) when (exception is IOException or FormatException && bootstrap is not null)
        {
            return File.Exists(_files.Kubeconfig)
                ? ($"{_files.Kubeconfig} is unusable ({exception.Message})", false)
                : ("the node has no certificate yet", false);
        }
    }
}
