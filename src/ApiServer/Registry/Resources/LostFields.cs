using Keelson.Objects.Json;
using Keelson.Objects.Patches;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>
/// The fields of an object that kube-apiserver has stored and that a write would lose: those of a newer version than
/// the cluster's, those behind feature gates, and those that this program does not know.
/// </summary>
/// <param name="Paths">The paths of the fields; at least one.</param>
/// <param name="Needed">The oldest version that keeps them all; null if none does.</param>
internal sealed record LostFields(IReadOnlyList<string> Paths, KubernetesVersion? Needed)
{
    private const int PathsShownMax = 5;

    /// <summary>kube-apiserver removes these too when it reads an object in which they have no meaning.</summary>
    private static readonly string[] Meaningless = ["spec.sessionAffinityConfig", "spec.conversion.webhook"];

    /// <summary>Null if nothing is lost.</summary>
    /// <param name="content">The object's protobuf message, or its JSON.</param>
    /// <exception cref="ObjectFormatException">The value is no object of this kind.</exception>
    public static LostFields? Find(
        KindDescription kind, ReadOnlySpan<byte> content, bool isProtobuf, KubernetesVersion served)
    {
        List<string> unknown = [];
        List<FieldProblem> problems = [];
        ApiDocument value = isProtobuf ? ObjectProtobuf.Read(kind, content) : ObjectJson.Read(kind, content, problems);
        if (isProtobuf)
        {
            UnknownProtobufFields.Find(content, kind.Table, unknown);
        }
        else
        {
            UnknownJsonFields.Find(content, kind.Table, problems, unknown);
        }

        string[] paths = [.. unknown.Concat(FindDropped(value, served)).Distinct()];
        return paths.Length == 0 ? null : new LostFields(paths, unknown.Count > 0 ? null : FindNeeded(value, served));
    }

    /// <summary>What to do about lost fields.</summary>
    public static string Advise(KubernetesVersion? needed) => needed is null
        ? "No --emulated-version keeps them all: remove them through kube-apiserver, or start with "
            + "--drop-unsupported-fields to give them up"
        : $"Start with --emulated-version {needed} to keep them, or with --drop-unsupported-fields to give them up";

    public override string ToString() =>
        string.Join(", ", Paths.Take(PathsShownMax)) + (Paths.Count > PathsShownMax ? " and more" : "");

    private static KubernetesVersion? FindNeeded(ApiDocument value, KubernetesVersion served)
    {
        for (int minor = served.Minor + 1; minor <= KubernetesVersion.Newest.Minor; minor++)
        {
            if (FindDropped(value, new KubernetesVersion(minor)).Count == 0)
            {
                return new KubernetesVersion(minor);
            }
        }

        return null;
    }

    /// <summary>Treats a copy as a write does, and looks for what is missing afterwards.</summary>
    private static List<string> FindDropped(ApiDocument value, KubernetesVersion version)
    {
        ApiDocument written = value.Clone();
        ObjectDefaults.Apply(written, version);
        List<string> dropped = [];
        if (!written.DeepEquals(value))
        {
            Compare(TreeOf(value), TreeOf(written), path: "", dropped);
        }

        dropped.RemoveAll(Meaningless.Contains);
        return dropped;
    }

    private static DocumentNode TreeOf(ApiDocument value) => DocumentNode.Parse(ObjectJson.ToBytes(value));

    private static void Compare(DocumentNode before, DocumentNode? after, string path, List<string> dropped)
    {
        switch (before, after)
        {
            case (DocumentObject old, DocumentObject now):
                foreach ((string name, DocumentNode member) in old.Members)
                {
                    Compare(member, now.Find(name), path.Length == 0 ? name : $"{path}.{name}", dropped);
                }

                break;
            case (DocumentList old, DocumentList now) when old.Elements.Count <= now.Elements.Count:
                for (int index = 0; index < old.Elements.Count; index++)
                {
                    Compare(old.Elements[index], now.Elements[index], $"{path}[{index}]", dropped);
                }

                break;
            case (DocumentList, DocumentList) or ({ IsNull: false }, null):
                dropped.Add(path);
                break;
        }
    }
}
