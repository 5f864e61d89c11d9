using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Client.Machines;
using Keelson.Objects.CertificatesV1;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Credentials;

namespace Keelson.ApiServer.Machines;

/// <summary>
/// Changes a machine's record in one transaction with the write that calls for it: when a node's certificate is issued,
/// and when its Node is deleted. Heartbeats change no record.
/// </summary>
internal sealed class MachineAdmission(MachineRecords records, ObjectStorage storage) : IAdmissionPlugin
{
    private const string ClientSigner = "kubernetes.io/kube-apiserver-client";
    private const string NodeSigner = $"{ClientSigner}-kubelet";
    private const string TokenHolders = "system:bootstrappers";

    private readonly ObjectReader _objects = new(storage);

    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) => request switch
    {
        { IsDelete: true, Value: Node node } when KnownMachine.IsRecorded(node) =>
            ChangeAsync(request, node.Metadata.Name, stored => NameRules.Delete(stored.Machine, node)),
        { IsCreate: true, Value: Node node } when NodeUser.TryRead(request.Write.User, out string name)
            && name == node.Metadata.Name && records.FindCached(name) is { IsRemoved: true } =>
            RegisterAsync(request, name),
        { IsCreate: true, Value: CertificateSigningRequest { Spec: { SignerName: NodeSigner } spec } }
            when request.Write.User.IsMember(TokenHolders) => RequireFreeNameAsync(request, spec),
        {
            IsDelete: false,
            Before: CertificateSigningRequest { Status.Certificate: null or [] },
            Value: CertificateSigningRequest
            {
                Spec: { SignerName: NodeSigner or ClientSigner } spec, Status.Certificate: { Length: > 0 } pem,
            },
        } when NodeCertificate.Read(pem) is { } issued => IssueAsync(request, spec, issued),
        _ => default,
    };

    private static StatusError RefuseRevoked(AdmissionRequest request, string name) =>
        request.Forbid($"the certificate of the node \"{name}\" that asked for this has been revoked");

    private async ValueTask<StatusError?> ChangeAsync(
        AdmissionRequest request, string name, Func<StoredMachine, ApiResult<KnownMachine>> change)
    {
        ApiResult<StoredMachine> read = await records.ReadAsync(name, request.Write.Cancellation);
        ApiResult<KnownMachine> next = read.IsOK ? change(read.Value) : read.Error;
        if (!next.IsOK)
        {
            return next.Error;
        }

        if (next.Value == read.Value!.Machine)
        {
            request.Require(read.Value.Key, read.Value.Modified);
        }
        else
        {
            request.Add(read.Value.ReplaceWith(next.Value));
        }

        return null;
    }

    /// <summary>A master's own node has no certificate, so it takes a removed name back by registering.</summary>
    private ValueTask<StatusError?> RegisterAsync(AdmissionRequest request, string name) =>
        ChangeAsync(request, name, stored =>
            request.Write.User.CertificateHash is { } hash && !NameRules.Admits(stored.Machine, hash)
                ? RefuseRevoked(request, name)
                : stored.Machine with { IsRemoved = false });

    /// <summary>A request may have waited for its approval since before its machine was removed.</summary>
    private async ValueTask<StatusError?> IssueAsync(
        AdmissionRequest request, CertificateSigningRequestSpec spec, NodeCertificate issued)
    {
        var requester = new UserInfo(spec.Username, spec.Groups ?? []) { Extra = spec.Extra ?? [] };
        if (requester.IsMember(TokenHolders))
        {
            ApiResult<Found<Node>> node = await _objects.FindAsync<Node>("", issued.Node, request.Write.Cancellation);
            return node.Error ?? await ChangeAsync(request, issued.Node, stored =>
                NameRules.Join(stored.Machine, issued, node.Value!.Value is not null, stored.ReadAt.Value));
        }

        string? former = NodeUser.TryRead(requester, out string own) && own == issued.Node
            ? requester.CertificateHash
            : null;
        return await ChangeAsync(request, issued.Node, stored =>
            former is null || NameRules.Admits(stored.Machine, former)
                ? NameRules.Renew(stored.Machine, issued, former)
                : RefuseRevoked(request, own));
    }

    /// <summary>A join token gets no certificate for a master or a running node, and so not their Secrets.</summary>
    private async ValueTask<StatusError?> RequireFreeNameAsync(
        AdmissionRequest request, CertificateSigningRequestSpec spec)
    {
        if (SigningRequest.Read(spec.Request) is not { } asked
            || !NodeUser.TryRead(new UserInfo(asked.CommonName, [NodeUser.Group]), out string name))
        {
            return null;
        }

        ApiResult<Found<Node>> found = await _objects.FindAsync<Node>("", name, request.Write.Cancellation);
        if (found.Value?.Value is not { } node)
        {
            return found.Error;
        }

        string advice = $"choose another name, or if that machine is gone, run `keelson leave {name}` on a master";
        StatusError Refuse(string cause, string why) =>
            request.Forbid(why) with { Causes = [new() { Reason = cause }] };

        if (NameRules.IsMaster(node))
        {
            return Refuse(MachineRegister.NameKeptCause, $"{name} is the name of a master: {advice}");
        }

        if (NodeStates.IsAutonomous(node))
        {
            return Refuse(
                MachineRegister.NameKeptCause,
                $"{name} is the name of an autonomous node, which may be running offline: {advice}. If this is that "
                + $"machine, first run `kubectl annotate node {name} {WellKnown.AutonomousAnnotation}-`");
        }

        ApiResult<Found<Lease>> lease =
            await _objects.FindAsync<Lease>(WellKnown.NodeLeaseNamespace, name, request.Write.Cancellation);
        return lease.Error ?? (NameRules.IsRunning(node, lease.Value!.Value, storage.Time.GetUtcNow())
            ? Refuse(MachineRegister.NameInUseCause, $"the node {name} is running: {advice}")
            : null);
    }
}
