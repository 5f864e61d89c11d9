using Keelson.Controllers.Ownership;

namespace Keelson.Controllers.Loop;

/// <summary>Finds objects by the uid of their controller, and those without one by their namespace.</summary>
internal static class ControllerIndex
{
    public const string Name = "controller";

    public static IEnumerable<string> ValuesOf(KubernetesObject value) =>
        [OwnerReferences.ControllerOf(value)?.Uid ?? OrphansIn(value.Metadata.Namespace)];

    /// <summary>No uid has a slash.</summary>
    public static string OrphansIn(string ns) => $"/{ns}";
}
