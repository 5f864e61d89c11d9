using System.Text;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Patches;
using Keelson.Objects.Rules;
using Keelson.Objects.Warnings;

namespace Keelson.Objects.Tests.Rules;

/// <summary>Goal: the time to process an object is proportional to its size, whichever field is long.</summary>
[Category("Slow")]
public sealed class GrowthTests
{
    private const int Few = 400;
    private const int Many = Growth.Factor * Few;

    /// <summary>Lists and maps of all types, each in the first kind that contains it.</summary>
    private static readonly Lazy<ILookup<KindDescription, string>> Fields = new(FindFields);

    private static readonly Lazy<Dictionary<KindDescription, KubernetesObject>> Filled = new(() =>
        Scheme.Kinds.Where(kind => ObjectJson.Read(kind, "{}"u8) is KubernetesObject).ToDictionary(kind => kind, Fill));

    [TestCaseSource(typeof(Scheme), nameof(Scheme.Kinds))]
    public void Operations_TenTimesAsLongAField_TakeTenTimesAsLong(KindDescription kind)
    {
        List<string> slow = [];
        foreach (string path in Fields.Value[kind])
        {
            (KubernetesObject Value, KubernetesObject Before) few = (Grow(kind, path, Few), Grow(kind, path, Few - 1));
            (KubernetesObject Value, KubernetesObject Before) many =
                (Grow(kind, path, Many), Grow(kind, path, Many - 1));
            foreach ((string name, Action<KubernetesObject, KubernetesObject> run) in Operations)
            {
                if (Growth.IsSteep(() => run(few.Value, few.Before), () => run(many.Value, many.Before)))
                {
                    slow.Add($"{name}: {path}");
                }
            }
        }

        Assert.That(slow, Is.Empty);
    }

    /// <summary>Codecs and patches do not depend on the kind.</summary>
    [TestCase(".Spec.Containers.Ports")]
    [TestCase(".Spec.Containers.Env")]
    [TestCase(".Spec.Tolerations")]
    [TestCase(".Spec.NodeSelector")]
    [TestCase(".Metadata.Finalizers")]
    [TestCase(".Metadata.ManagedFields")]
    public void CodecsAndPatches_TenTimesAsLongAField_TakeTenTimesAsLong(string path)
    {
        (Pod Few, Pod Many) pod = ((Pod)Grow(Pod.Definition, path, Few), (Pod)Grow(Pod.Definition, path, Many));
        IEnumerable<string> steep = Codecs
            .Where(codec => Growth.IsSteep(() => codec.Run(pod.Few), () => codec.Run(pod.Many)))
            .Select(codec => codec.Name);
        Assert.That(steep, Is.Empty);
    }

    private static readonly (string Name, Action<KubernetesObject> Run)[] Codecs =
    [
        ("JSON", static value => ObjectJson.Read(value.Kind, Encode(value), [])),
        ("protobuf", static value => Documents.ThroughProtobuf(value)),
        ("strategic merge patch", static value =>
            StrategicMergePatch.Apply(Parse(value), Parse(value), value.Kind.Table)),
        ("merge patch", static value => MergePatch.Apply(Parse(value), Parse(value))),
    ];

    private static readonly (string Name, Action<KubernetesObject, KubernetesObject> Run)[] Operations =
    [
        ("create", static (value, _) => KindRules.Check(value, before: null, Names.FaultsOfSubdomain)),
        ("update", static (value, before) => KindRules.Check(value, before, Names.FaultsOfSubdomain)),
        ("status", static (value, before) => KindRules.CheckStatus(value, before)),
        ("warn", static (value, before) =>
            _ = (value is Pod pod ? PodWarnings.Of(pod) : KindWarnings.Of(value)).Count()),
        ("default", static (value, _) => ObjectDefaults.Apply(value)),
        ("ephemeral containers", static (value, before) =>
        {
            if (value is Pod pod)
            {
                KindRules.CheckEphemeralContainers(pod, (Pod)before);
            }
        }),
    ];

    private static byte[] Encode(KubernetesObject value) => Encoding.UTF8.GetBytes(Documents.Write(value));

    private static DocumentObject Parse(KubernetesObject value) => (DocumentObject)DocumentNode.Parse(Encode(value));

    private static ILookup<KindDescription, string> FindFields()
    {
        HashSet<string> seen = [];
        return Filled.Value.OrderBy(filled => filled.Key.Group.Length)
            .SelectMany(filled => LongField.Of(filled.Value).Where(field => seen.Add(field.Identity))
                .Select(field => (Kind: filled.Key, field.Path)))
            .ToLookup(found => found.Kind, found => found.Path);
    }

    private static KubernetesObject Grow(KindDescription kind, string path, int count)
    {
        KubernetesObject value = Filled.Value[kind].Clone();
        LongField.Of(value).Single(field => field.Path == path).Grow(count);
        return value;
    }

    private static KubernetesObject Fill(KindDescription kind) =>
        (KubernetesObject)ObjectJson.Read(kind, Encoding.UTF8.GetBytes(FilledDocument.Of(kind).ToJsonString()));
}
