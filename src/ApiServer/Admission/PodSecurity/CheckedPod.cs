using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Admission.PodSecurity;

/// <summary>A pod or a template, and the wording of what is found in it.</summary>
internal sealed class CheckedPod(ObjectMeta metadata, PodSpec spec, FeatureSet features)
{
    public PodSpec Spec => spec;

    public Dictionary<string, string> Annotations => metadata.Annotations ?? [];

    public PodSecurityContext PodContext => field ??= spec.SecurityContext ?? new();

    /// <summary>Init containers first. Ephemeral ones have no ports, probes or hooks.</summary>
    public Container[] Containers => field ??=
    [
        .. spec.InitContainers ?? [], .. spec.Containers ?? [],
        .. (spec.EphemeralContainers ?? []).Select(static container =>
            new Container { Name = container.Name, SecurityContext = container.SecurityContext }),
    ];

    public static string Quote(IEnumerable<string> texts) =>
        string.Join(", ", texts.Select(static text => $"\"{text}\""));

    public static string Plural(string noun, int count) => count == 1 ? noun : $"{noun}s";

    /// <summary>Formats names as in: containers "a", "b"</summary>
    public static string List(string noun, string[] names) => $"{Plural(noun, names.Length)} {Quote(names)}";

    public static string Uses(string noun, string[] names) =>
        $"{List(noun, names)} {(names.Length == 1 ? "uses" : "use")}";

    public static string[] Sorted(IEnumerable<string?> texts) =>
        [.. texts.OfType<string>().Distinct().Order(StringComparer.Ordinal)];

    /// <summary>Whether root in the pod's own user namespace is allowed, unlike the node's root.</summary>
    /// <param name="minor">The version of the policy.</param>
    public bool IsRelaxed(int minor) =>
        spec.HostUsers == false && features.Has(Feature.RelaxedUserNamespacePolicy)
        && minor >= Feature.RelaxedUserNamespacePolicy.Since.Minor;

    /// <summary>The names of the containers that have what is forbidden.</summary>
    public string[] Where(Func<Container, bool> isBad) =>
        [.. Containers.Where(isBad).Select(static container => container.Name)];

    /// <summary>Names the offenders, as in: pod and container "a". Empty if there are none.</summary>
    public string Offenders(bool isPodBad, Func<SecurityContext?, bool> isBad) => string.Join(
        " and ",
        (string[])
        [
            .. isPodBad ? ["pod"] : Array.Empty<string>(),
            .. Where(container => isBad(container.SecurityContext)) is { Length: > 0 } names
                ? [List("container", names)]
                : Array.Empty<string>(),
        ]);

    /// <summary>Null if neither the pod nor a container violates the control.</summary>
    public Violation? Find(string control, bool isPodBad, Func<SecurityContext?, bool> isBad, string rule) =>
        Offenders(isPodBad, isBad) is { Length: > 0 } offenders ? new(control, $"{offenders} {rule}") : null;

    /// <summary>For a field with forbidden values; <c>rule</c> gets those that were found, for the message.</summary>
    public Violation? Find(
        string control,
        string? ofPod,
        Func<SecurityContext?, IEnumerable<string?>> forbidden,
        Func<string, string> rule) =>
        Find(
            control,
            ofPod is not null,
            context => forbidden(context).Any(static value => value is not null),
            rule(Quote(Sorted([ofPod, .. Containers.SelectMany(container => forbidden(container.SecurityContext))]))));
}
