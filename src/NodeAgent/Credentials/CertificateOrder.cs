using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.Base;
using Keelson.Client;
using Keelson.Client.Machines;
using Keelson.NodeAgent.Logging;
using Keelson.Objects.CertificatesV1;
using Keelson.Objects.MetaV1;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Credentials;

/// <summary>
/// Makes a key and gets a node's certificate for it (kubernetes, pkg/kubelet/certificate/bootstrap/bootstrap.go).
/// </summary>
/// <param name="client">Has a bootstrap token, or the node's present certificate.</param>
/// <param name="user">The name in the certificate.</param>
/// <param name="logger">Logs a request that is not approved at once.</param>
internal sealed class CertificateOrder(ApiClient client, string user, TimeProvider time, ILogger logger)
{
    /// <summary>The kubelet waits as long for an approval.</summary>
    private static readonly TimeSpan ApprovalMax = TimeSpan.FromMinutes(15);

    private static readonly TimeSpan ApprovalLogDelay = TimeSpan.FromSeconds(3);

    /// <summary>A node that has just stopped counts as running until its Lease ends.</summary>
    private static readonly TimeSpan NameInUseMax = TimeSpan.FromMinutes(1);

    /// <summary>Waits while no API server responds.</summary>
    /// <returns>Certificate and key, as PEM.</returns>
    /// <exception cref="ApiException">The user may not request a certificate.</exception>
    /// <exception cref="IOException">The request is denied, or nobody approves it.</exception>
    public async Task<string> RunAsync(CancellationToken cancellation)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateSigningRequest request = RequestOf(key);
        long? refusedAt = null;
        while (true)
        {
            try
            {
                if (await SubmitAsync(request, cancellation) is { } certificate)
                {
                    string pair = $"{certificate.TrimEnd()}\n{key.ExportECPrivateKeyPem()}\n";
                    _ = ClientCertificate.Of(pair, pair);
                    return pair;
                }
            }
            catch (Exception exception) when (ApiException.IsTransient(exception))
            {
                // The connection already logs that it is waiting.
            }
            catch (ApiException exception) when (MachineRegister.IsNameInUse(exception)
                && time.GetElapsedTime(refusedAt ?? time.GetTimestamp()) < NameInUseMax)
            {
                if (refusedAt is null)
                {
                    refusedAt = time.GetTimestamp();
                    logger.NameAwaited(user);
                }
            }

            await Task.Delay(RetryDelays.UntilOthersAct, time, cancellation);
        }
    }

    /// <summary>The issued certificate; null while the request is not decided.</summary>
    private static string? CertificateOf(CertificateSigningRequest request) =>
        request.Status.Conditions?.Find(static condition => condition.Type is "Denied" or "Failed") is { } refusal
            ? throw new IOException(
                $"the request {request.Metadata.Name} for the node's certificate is {refusal.Type.ToLowerInvariant()} "
                + $"({$"{refusal.Reason} {refusal.Message}".Trim()}): ask the cluster's administrator")
            : request.Status.Certificate is { Length: > 0 } issued ? Encoding.ASCII.GetString(issued) : null;

    /// <summary>The request is named after the key, so that sending it twice makes one request.</summary>
    private CertificateSigningRequest RequestOf(ECDsa key)
    {
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(user);
        subject.AddOrganizationName("system:nodes");
        string pem = new CertificateRequest(subject.Build(), key, HashAlgorithmName.SHA256).CreateSigningRequestPem();
        string hash = Convert.ToHexStringLower(SHA256.HashData(key.ExportSubjectPublicKeyInfo()));
        return new CertificateSigningRequest
        {
            Metadata = { Name = $"node-csr-{hash[..(hash.Length / 4)]}" },
            Spec =
            {
                Request = Encoding.ASCII.GetBytes($"{pem}\n"),
                SignerName = "kubernetes.io/kube-apiserver-client-kubelet",
                Usages = ["digital signature", "client auth"],
            },
        };
    }

    /// <returns>Null if the watch ended first.</returns>
    private async Task<string?> SubmitAsync(CertificateSigningRequest request, CancellationToken cancellation)
    {
        string name = request.Metadata.Name;
        try
        {
            await client.CreateAsync(request, cancellation);
        }
        catch (ApiException exception) when (exception.IsAlreadyExists)
        {
            // The response to the first attempt was lost.
        }

        using var timeout = new CancellationTokenSource(ApprovalMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        using ITimer hint = time.CreateTimer(
            _ => logger.CertificateAwaited($"kubectl certificate approve {name}"),
            null,
            ApprovalLogDelay,
            Timeout.InfiniteTimeSpan);
        try
        {
            return await WatchAsync(name, either.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new IOException(
                $"nobody approved and signed the request {name} for the node's certificate in "
                + $"{ApprovalMax.TotalMinutes} minutes: do the controllers run? A token of `keelson token create` "
                + "needs no approval by hand");
        }
    }

    private async Task<string?> WatchAsync(string name, CancellationToken cancellation)
    {
        await foreach (WatchEvent<CertificateSigningRequest> next in client.WatchAsync<CertificateSigningRequest>(
            "", new ListOptions { FieldSelector = $"metadata.name={name}" }, cancellation))
        {
            if (CertificateOf(next.Object) is { } certificate)
            {
                return certificate;
            }

            if (next.Type == WatchEventType.Deleted)
            {
                throw new IOException($"the request {name} for the node's certificate was deleted: start again");
            }
        }

        return null;
    }
}
