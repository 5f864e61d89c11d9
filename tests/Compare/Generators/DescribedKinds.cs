using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests;
using Keelson.Compare.Cases;
using Keelson.Kinds.Model;
using Keelson.Kinds.Parsing;
using Keelson.Objects;
using Keelson.Objects.Tables;
using Keelson.Objects.Tests.Rules;
using FieldShape = Keelson.Objects.Tables.FieldShape;

namespace Keelson.Compare.Generators;

/// <summary>The built-in kinds: shapes from their descriptions, values from the examples of their rules.</summary>
internal sealed class DescribedKinds
{
    private const int ExampleLengthMax = 6000;

    private static readonly string[] Configuration =
    [
        "APIService", "CustomResourceDefinition", "FlowSchema", "MutatingWebhookConfiguration", "ServiceCIDR",
        "ValidatingAdmissionPolicy", "ValidatingWebhookConfiguration",
    ];

    private static readonly string[] Subresources =
        ["approval", "binding", "ephemeralcontainers", "eviction", "finalize", "resize", "scale", "status"];

    private readonly Dictionary<TypeTable, Dictionary<string, ValueShape>> _fields = [];

    /// <summary>By "field" or "Type.field".</summary>
    private readonly ILookup<string, string> _words =
        ReadWords().ToLookup(static pair => pair.Field, static pair => pair.Word);

    private readonly TypeCatalog _descriptions = new(
    [
        .. EmbeddedFiles.Named("kinds/")
            .SelectMany(static name => DescriptionParser.Parse(name, EmbeddedFiles.Read(name).Split('\n'))),
    ]);

    public DescribedKinds()
    {
        ILookup<KindDescription, RuleExample> examples = EmbeddedFiles.Named("examples/")
            .SelectMany(static name => RuleTable.Read(EmbeddedFiles.Read(name)))
            .Where(static example => example.Version == Version && example.Value.Text().Length < ExampleLengthMax)
            .ToLookup(static example => example.Kind);
        All =
        [
            .. from kind in Scheme.Kinds
               where kind.Plural.Length > 0 && (kind.Verbs.Count == 0 || kind.Verbs.Contains("create"))
               where kind.Since <= Version
               orderby kind.ToString()
               select Describe(kind, [.. examples[kind]]),
        ];
    }

    /// <summary>Of the kube-apiserver that can be had.</summary>
    public static KubernetesVersion Version => KubernetesVersion.Oldest;

    public IReadOnlyList<ComparedKind> All { get; }

    public ValueShape ShapeOf(KindDescription kind) => new(FieldType.Object) { Fields = FieldsOf(kind.Table) };

    private static IEnumerable<(string Field, string Word)> ReadWords() =>
        from line in EmbeddedFiles.Read("words").Split('\n', StringSplitOptions.RemoveEmptyEntries)
        where line[0] != '#'
        let sides = line.Split(": ", 2)
        from field in sides[0].Split(' ')
        from word in sides[1].Split(", ")
        select (field, word);

    private ComparedKind Describe(KindDescription kind, RuleExample[] examples)
    {
        JsonObject sample = kind.Name == "CustomResourceDefinition"
            ? RandomDefinitions.Define(new JsonObject { ["type"] = "object" })
            : KindSamples.Create(kind);
        if (kind.Name == "CertificateSigningRequest")
        {
            // The sample has a new key each time, and a seed must give the same requests.
            sample["spec"]!["request"] = examples[^1].Value.TextAt("spec.request");
        }

        var compared = new ComparedKind(kind.Plural, kind.IsNamespaced, ShapeOf(kind), sample)
        {
            Subresources = [.. kind.Subresources.Intersect(Subresources)],
            // Only Keelson selects the events of events.k8s.io by their source.
            SelectableFields = [.. kind.SelectableFields.Select(static field => field.Name)
                .Where(name => name != "source" || kind.Group.Length == 0)],
            IsConfiguration = Configuration.Contains(kind.Name),
            // kube-apiserver leaves a policy's status to the controller manager, and delays that of a busy FlowSchema.
            IsOnlyCreated = kind.Verbs is ["create"] || kind.Name is "ValidatingAdmissionPolicy" or "FlowSchema",
        };
        foreach (RuleExample example in examples)
        {
            JsonObject value = example.Value.DeepClone().AsObject();
            (value["apiVersion"], value["kind"]) = (kind.ApiVersion, kind.Name);
            value.At("metadata.uid").Detach();
            value.At("metadata.namespace").Detach();
            compared.Examples.Add(AvoidedInputs.Remove(value, compared.Shape));
            compared.ValidExamples.AddRange(example.Errors.Count == 0 ? [value] : []);
        }

        foreach ((JsonNode node, ValueShape shape) in compared.Examples.SelectMany(compared.Shape.Walk))
        {
            if (node.Parent is not null && !shape.Known.Exists(known => JsonNode.DeepEquals(known, node)))
            {
                shape.Known.Add(node);
            }
        }

        return compared;
    }

    private Dictionary<string, ValueShape> FieldsOf(TypeTable? table)
    {
        if (table is not null && _fields.TryAdd(table, []))
        {
            foreach (FieldRow row in table.Fields.Where(static row => row.KnownSince <= Version))
            {
                _fields[table][row.Name] = ShapeOf(table, row);
            }
        }

        return table is null ? [] : _fields[table];
    }

    private ValueShape ShapeOf(TypeTable table, FieldRow row)
    {
        DescribedField field = Flatten(_descriptions.Types.First(
            type => type.Name == table.Name && type.GroupVersion.ToString() == table.Home))
            .First(each => each.Name == row.Name);
        var single = new ValueShape(row.Type) { Fields = FieldsOf(row.Object) };
        if (row.Type == FieldType.Text)
        {
            string full = $"{table.Name}.{row.Name}";
            IEnumerable<string> words = field.Checks.Allowed ?? _words[_words.Contains(full) ? full : row.Name];
            single.Known.AddRange(words.Select(static word => (JsonNode)word));
        }

        return (row.Shape == FieldShape.Single ? single : new(row.Type) { Form = row.Shape, Item = single }) with
        {
            IsRequired = row.IsRequired,
            IsDisabled = field.IsDisabled || field.IsNewer,
            IsAlwaysWritten = field.Presence == Presence.Always,
            PatchKey = row.PatchKey,
        };
    }

    private IEnumerable<DescribedField> Flatten(DescribedType type) =>
        type.Fields.SelectMany(field => field.IsInline ? Flatten(_descriptions.Find(type, field)) : [field]);
}
