using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.NetworkingV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// Gives a new ingress that names no class the default one, the newest of several (kubernetes,
/// plugin/pkg/admission/network/defaultingressclass).
/// </summary>
internal sealed class DefaultIngressClass(ObjectStorage storage) : IAdmissionPlugin
{
    private const string OldAnnotation = "kubernetes.io/ingress.class";
    private const string DefaultAnnotation = WellKnown.DefaultIngressClassAnnotation;

    private static readonly StorageCodec Codec = new(IngressClass.Definition);

    public ValueTask<StatusError?> MutateAsync(AdmissionRequest request) =>
        request is { IsCreate: true, Value: Ingress { Spec.IngressClassName: null } ingress }
        && ingress.Metadata.Annotations?.ContainsKey(OldAnnotation) != true
            ? CompleteAsync(ingress, request.Write.Cancellation)
            : default;

    private async ValueTask<StatusError?> CompleteAsync(Ingress ingress, CancellationToken cancellation)
    {
        var keys = KeyBounds.Prefix(ObjectKeys.All(IngressClass.Definition, ""));
        ApiResult<RangeReply> read = await storage.ReadAsync(new RangeCommand(keys), cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        // The classes are sorted by name, which breaks ties between classes of the same age.
        using RangeReply found = read.Value;
        ingress.Spec.IngressClassName = Codec.DecodeReadable<IngressClass>(found.Values)
            .Select(static ingressClass => ingressClass.Metadata)
            .Where(static metadata => metadata.Annotations?.GetValueOrDefault(DefaultAnnotation) == "true")
            .MaxBy(static metadata => metadata.CreationTimestamp)?.Name;
        return null;
    }
}
