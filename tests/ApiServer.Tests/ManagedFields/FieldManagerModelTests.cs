using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.ManagedFields;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects;
using Keelson.Objects.ManagedFields;
using Keelson.Objects.Patches;
using Keelson.Objects.StorageV1;

namespace Keelson.ApiServer.Tests.ManagedFields;

/// <summary>
/// Goal: whatever several managers apply and update, the object, its owners and the conflicts are those of
/// <see cref="FieldManagerModel"/>. A CSINode has a map, a set, a list with keys and an atomic list. The
/// first three always have one entry that the model does not know, so that nobody owns their emptiness.
/// </summary>
[Category("Long")]
public sealed class FieldManagerModelTests
{
    private static readonly ServedKind Kind = new(CSINode.Definition, ObjectStrategy.Default);
    private static readonly string[] Keys = ["a", "b", "c"];

    private static readonly HashSet<string> Paths =
    [
        .. Keys.SelectMany(static key => new[] { Label(key), Finalizer(key), Driver(key), Topology(key) }),
    ];

    [Test]
    public async Task Writes_OfRandomManagers_FollowTheRules([Range(1, 8)] int seed)
    {
        var random = new Random(seed);
        var model = new FieldManagerModel();
        var stored = (CSINode)(await WriteAsync("maker", new() { Create = static () => Build([]) }, null)).Value!;
        int refused = 0;
        for (int step = 0; step < 500; step++)
        {
            string manager = $"m{random.Next(3)}";
            Dictionary<string, string> wanted = Choose(random);
            (bool applies, bool force) = (random.Next(4) > 0, random.Next(2) == 0);
            WriteIntent intent = applies ? Apply(wanted, force) : new() { Change = _ => Build(wanted) };
            ApiResult<KubernetesObject> next = await WriteAsync(manager, intent, stored);
            string[] conflicts = applies ? model.Apply($"\"{manager}\"", wanted, force) : [];
            if (!applies)
            {
                model.Update($"\"{manager}\" using storage.k8s.io/v1", wanted);
            }

            Assert.That(
                (next.Error?.Causes ?? []).Select(static cause => $"{cause.Message[14..]} {cause.Field}"),
                Is.EquivalentTo(conflicts), $"step {step}");
            refused += next.IsOK ? 0 : 1;
            stored = (CSINode?)next.Value ?? stored;
            Assert.That(Flatten(stored), Is.EquivalentTo(model.Values), $"step {step}");
            Assert.That(
                ManagersOf(stored),
                Is.EquivalentTo(
                    model.Managers.SelectMany(static pair => pair.Value.Select(path => $"{pair.Key} {path}"))),
                $"step {step}");
        }

        Assert.That(refused, Is.GreaterThan(10));
    }

    private static string Label(string key) => $".metadata.labels.{key}";

    private static string Finalizer(string key) => $".metadata.finalizers[=\"{key}\"]";

    private static string Driver(string key) => $".spec.drivers[name=\"{key}\"]";

    private static string Topology(string key) => $"{Driver(key)}.topologyKeys";

    private static ValueTask<ApiResult<KubernetesObject>> WriteAsync(
        string manager, WriteIntent intent, CSINode? stored) => new WriteDraft(
            intent, new WriteRequest(Kind, "", "n") { Manager = manager, Cancellation = default }, default)
        .MakeAsync(stored);

    private static Dictionary<string, string> Choose(Random random)
    {
        Dictionary<string, string> chosen = [];
        foreach (string key in Keys)
        {
            Maybe(Label(key), $"{random.Next(2)}");
            Maybe(Finalizer(key), "");
            if (Maybe(Driver(key), ""))
            {
                // A missing list is written as null, which would be a value of its own.
                chosen[Topology(key)] = random.Next(2) == 0 ? "x" : "x,y";
            }
        }

        return chosen;

        bool Maybe(string path, string value) => random.Next(2) == 0 && chosen.TryAdd(path, value);
    }

    private static CSINode Build(Dictionary<string, string> values) => new()
    {
        Metadata =
        {
            Name = "n",
            Labels = Keys.Where(key => values.ContainsKey(Label(key)))
                .Select(key => (key, values[Label(key)])).Append(("z", "")).ToDictionary(),
            Finalizers = [.. Keys.Where(key => values.ContainsKey(Finalizer(key))), "z"],
        },
        Spec =
        {
            Drivers =
            [
                .. Keys.Where(key => values.ContainsKey(Driver(key))).Select(key => new CSINodeDriver
                {
                    Name = key,
                    TopologyKeys = values.GetValueOrDefault(Topology(key))?.Split(',').ToList(),
                }),
                new CSINodeDriver { Name = "z" },
            ],
        },
    };

    private static WriteIntent Apply(Dictionary<string, string> values, bool force)
    {
        var body = (DocumentObject)DocumentNode.Parse(JsonValues.BytesOf(JsonValues.Of(Build(values))));
        var spec = (DocumentObject)body.Members["spec"];
        // What a typed object has although nobody set it.
        foreach (DocumentObject driver in ((DocumentList)spec.Members["drivers"]).Elements.Cast<DocumentObject>())
        {
            driver.Members.Remove("nodeID");
        }

        return new WriteIntent { Apply = AppliedConfiguration.Read(body, CSINode.Definition, force).Value! };
    }

    private static Dictionary<string, string> Flatten(CSINode node) => new[]
    {
        (node.Metadata.Labels ?? []).Select(static label => (Label(label.Key), (string?)label.Value)),
        (node.Metadata.Finalizers ?? []).Select(static name => (Finalizer(name), (string?)"")),
        (node.Spec.Drivers ?? []).SelectMany(static driver => new (string, string?)[]
        {
            (Driver(driver.Name), ""),
            (Topology(driver.Name), driver.TopologyKeys is { } keys ? string.Join(',', keys) : null),
        }),
    }.SelectMany(static values => values)
        .Where(static value => value.Item2 is not null && Paths.Contains(value.Item1))
        .ToDictionary(static value => value.Item1, static value => value.Item2!);

    private static IEnumerable<string> ManagersOf(CSINode node) => ManagerList.Read(node.Metadata.ManagedFields).All
        .SelectMany(
            static entry => List(entry.Fields, "").Where(Paths.Contains).Select(path => $"{entry.Name} {path}"));

    private static IEnumerable<string> List(FieldSet set, string path) => set.Children.ToArray()
        .SelectMany(child => List(child.Set, path + PathSteps.Describe(child.Step)))
        .Concat(set.IsMember ? [path] : []);
}
