using Keelson.Cel.Values;
using Keelson.Objects.Patches;

namespace Keelson.Validation.Apiextensions.Expressions;

/// <summary>
/// An object or a map with a schema. Members that the schema does not know count for equality, but rules cannot access
/// them.
/// </summary>
internal sealed class SchemaMapValue(DocumentObject value, SchemaView view) : CelMap
{
    private Dictionary<string, CelValue>? _wrapped;

    public override int Count => value.Members.Count;

    public override IEnumerable<CelValue> Keys => value.Members.Keys.Where(name => view.Member(name) is not null)
        .Select(name => new CelString(view.HasFields ? PropertyNames.Escape(name) ?? name : name));

    private DocumentObject Value => value;

    public override CelValue? Find(CelValue key) =>
        key is CelString { Value: var text } ? Member(view.HasFields ? PropertyNames.Unescape(text) : text) : null;

    public override bool IsEqualTo(CelValue other, CostTracker tracker)
    {
        if (other is not SchemaMapValue same || same.Count != Count)
        {
            return other is not SchemaMapValue && base.IsEqualTo(other, tracker);
        }

        foreach ((string name, DocumentNode member) in value.Members)
        {
            tracker.Descend();
            tracker.Read(name.Length);
            bool isEqual = same.Value.Find(name) is { } theirs
                && ((Member(name), same.Member(name)) is ({ } left, { } right)
                ? left.IsEqualTo(right, tracker)
                : CelDocument.Wrap(member).IsEqualTo(CelDocument.Wrap(theirs), tracker));
            if (!isEqual)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>A field that is null is missing.</summary>
    private CelValue? Member(string name)
    {
        _wrapped ??= new Dictionary<string, CelValue>(StringComparer.Ordinal);
        return _wrapped.TryGetValue(name, out CelValue? known) ? known
            : value.Find(name) is { } member && !(member.IsNull && view.HasFields) && view.Member(name) is { } own
                ? _wrapped[name] = SchemaValues.Wrap(member, own)
                : null;
    }
}
