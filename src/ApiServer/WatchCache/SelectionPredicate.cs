using Keelson.Objects.Selection;

namespace Keelson.ApiServer.WatchCache;

/// <summary>Label and field selectors of a request.</summary>
internal sealed class SelectionPredicate
{
    private const int NameIndex = -1;
    private const int NamespaceIndex = -2;

    private readonly LabelRequirement[] _labels;
    private readonly (int Index, FieldRequirement Requirement)[] _fields;

    private SelectionPredicate(LabelRequirement[] labels, (int Index, FieldRequirement Requirement)[] fields)
    {
        _labels = labels;
        _fields = fields;
    }

    public static SelectionPredicate Everything { get; } = new([], []);

    /// <summary>Matches every object.</summary>
    public bool IsEmpty => _labels.Length + _fields.Length == 0;

    /// <summary>
    /// It asks for fields of a custom kind. Those differ between versions, so the attributes that all requests share do
    /// not have them.
    /// </summary>
    public bool HasCustomFields { get; private init; }

    /// <summary>The name that the field selector requires; else null.</summary>
    public string? Name => ValueOf(NameIndex);

    /// <summary>The value that the selector requires of a selectable field; else null.</summary>
    public string? ValueOf(int? index) =>
        Array.Find(_fields, selected => selected.Index == index && selected.Requirement.IsEqual).Requirement?.Value;

    /// <exception cref="FormatException">
    /// The selector is invalid, or uses a field that cannot be selected for this kind.
    /// </exception>
    public static SelectionPredicate Parse(KindDescription kind, string labels, string fields)
    {
        if (labels.Length + fields.Length == 0)
        {
            return Everything;
        }

        LabelRequirement[] wanted = [.. LabelSelectorText.Parse(labels)];
        (int Index, FieldRequirement)[] indexed =
        [
            // Kubernetes sorts the terms, which decides the unknown field that it names.
            .. FieldSelectorText.Parse(fields)
                .OrderBy(static term => term.Field + (term.IsEqual ? '=' : '!'), StringComparer.Ordinal)
                .Select(term => (IndexOf(kind, term.Field), term)),
        ];
        return new SelectionPredicate(wanted, indexed)
        {
            HasCustomFields = kind.Custom is not null && indexed.Any(static field => field.Index >= 0),
        };
    }

    /// <summary>The same selection, restricted to one name.</summary>
    public SelectionPredicate Of(string name) =>
        new(_labels, [.. _fields, (NameIndex, new FieldRequirement("metadata.name", name, IsEqual: true))])
        {
            HasCustomFields = HasCustomFields,
        };

    /// <summary>An unreadable object may have matched while it was readable, unless its name rules that out.</summary>
    public bool MayHaveMatched(SelectorAttributes attributes) =>
        attributes.IsUnreadable ? (Name ?? attributes.Name) == attributes.Name : Matches(attributes);

    public bool Matches(SelectorAttributes attributes)
    {
        if (attributes.IsUnreadable)
        {
            return false;
        }

        foreach (LabelRequirement label in _labels)
        {
            if (!label.Matches(attributes.Labels.Find(label.Key)))
            {
                return false;
            }
        }

        foreach ((int index, FieldRequirement requirement) in _fields)
        {
            string value = index switch
            {
                NameIndex => attributes.Name,
                NamespaceIndex => attributes.Namespace,
                _ => attributes.Fields[index],
            };
            if (value == requirement.Value != requirement.IsEqual)
            {
                return false;
            }
        }

        return true;
    }

    private static int IndexOf(KindDescription kind, string field) => field switch
    {
        "metadata.name" => NameIndex,
        // Kinds without fields of their own accept it even if they have no namespace.
        "metadata.namespace" when kind is { IsNamespaced: true } or { SelectableFields.Length: 0, Custom: null } =>
            NamespaceIndex,
        "spec.host" when kind == Objects.CoreV1.Pod.Definition => IndexOf(kind, "spec.nodeName"),
        _ => Array.FindIndex(kind.SelectableFields, known => known.Name == field) is >= 0 and var index
            ? index
            : throw new FormatException(DescribeUnknown(kind, field)),
    };

    private static string DescribeUnknown(KindDescription kind, string field) => kind switch
    {
        { Name: "Job", Custom: null } => $"field label {GoStrings.Quote(field)} not supported for Job",
        { Name: "ResourceSlice", Custom: null } =>
            $"field label not supported for {kind.ApiVersion}, Kind={kind.Name}: {field}",
        { SelectableFields.Length: 0, Custom: null } =>
            $"{GoStrings.Quote(field)} is not a known field selector: only \"metadata.name\", \"metadata.namespace\"",
        _ => $"field label not supported: {field}",
    };
}
