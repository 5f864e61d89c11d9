using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.NetworkingV1;

namespace Keelson.ApiServer.Registry.Services;

/// <summary>
/// The services that hold an IPAddress, each as "namespace/name". Normally that is only its parent. But several
/// services may have named the address before the server allocated any; it then stays taken until the last of them is
/// gone.
/// </summary>
internal static class AddressHolders
{
    private const string Others = "keelson/also-named-by";
    private const string ManagedBy = "ipaddress.kubernetes.io/managed-by";

    /// <summary>
    /// The name that kube-apiserver uses, so that either server manages the objects that the other created.
    /// </summary>
    private const string Allocator = "ipallocator.k8s.io";

    public static string NameOf(Service service) => $"{service.Metadata.Namespace}/{service.Metadata.Name}";

    public static (string Space, string Name) Split(string holder) =>
        holder.Split('/', 2) is [var ns, var name] ? (ns, name) : ("", holder);

    public static bool IsMadeByServer(IPAddress value) =>
        value.Metadata.Labels?.GetValueOrDefault(ManagedBy) == Allocator;

    public static List<string> Of(IPAddress value) =>
        ParentOf(value) is { } parent ? [parent, .. OthersOf(value)] : OthersOf(value);

    public static IPAddress Create(NetworkAddress address, string holder) => new()
    {
        Metadata = new ObjectMeta
        {
            Name = address.ToString(),
            Labels = new()
            {
                ["ipaddress.kubernetes.io/ip-family"] = ServiceClaims.FamilyOf(address),
                [ManagedBy] = Allocator,
            },
        },
        Spec = new IPAddressSpec { ParentRef = ReferenceTo(holder) },
    };

    public static IPAddress With(IPAddress value, string holder) => WithOthers(value, [.. OthersOf(value), holder]);

    /// <summary>Null if the address is free then.</summary>
    public static IPAddress? Without(IPAddress value, string holder)
    {
        List<string> others = [.. OthersOf(value).Where(other => other != holder)];
        if (ParentOf(value) != holder)
        {
            return WithOthers(value, others);
        }

        if (others.Count == 0)
        {
            return null;
        }

        IPAddress next = WithOthers(value, others[1..]);
        next.Spec.ParentRef = ReferenceTo(others[0]);
        return next;
    }

    private static string? ParentOf(IPAddress value) =>
        value.Spec.ParentRef is { Group: "", Resource: "services" } parent ? $"{parent.Namespace}/{parent.Name}" : null;

    private static List<string> OthersOf(IPAddress value) =>
        [.. value.Metadata.Annotations?.GetValueOrDefault(Others)?.Split(',') ?? []];

    private static IPAddress WithOthers(IPAddress value, List<string> others)
    {
        var next = (IPAddress)value.Clone();
        next.Metadata.Annotations?.Remove(Others);
        if (others.Count > 0)
        {
            (next.Metadata.Annotations ??= [])[Others] = string.Join(',', others);
        }

        return next;
    }

    private static ParentReference ReferenceTo(string holder)
    {
        (string ns, string name) = Split(holder);
        return new ParentReference { Resource = "services", Namespace = ns, Name = name };
    }
}
