using Keelson.Objects.Patches;

namespace Keelson.Cel.Values;

/// <summary>JSON without a schema as values. Parts are wrapped when they are first read; not for two threads.</summary>
internal static class CelDocument
{
    /// <param name="node">Must not change while the value is used. Null gives CEL's null.</param>
    public static CelValue Wrap(DocumentNode? node) => node switch
    {
        DocumentObject members => new Members(members),
        DocumentList list => new Elements(list),
        DocumentScalar { Kind: ScalarKind.Text } text => new CelString(text.Text),
        DocumentScalar { Kind: ScalarKind.Bool } flag => CelBool.Of(flag.Text == "true"),
        DocumentScalar { Kind: ScalarKind.Number } number =>
            long.TryParse(number.Text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long whole)
                ? new CelInt(whole)
                : new CelDouble(double.Parse(number.Text, CultureInfo.InvariantCulture)),
        _ => CelNull.Instance,
    };

    private sealed class Elements(DocumentList list) : CelList
    {
        private CelValue?[]? _wrapped;

        public override int Count => list.Elements.Count;

        public override CelValue this[int index] =>
            (_wrapped ??= new CelValue?[Count])[index] ??= Wrap(list.Elements[index]);
    }

    private sealed class Members(DocumentObject members) : CelMap
    {
        private Dictionary<string, CelValue>? _wrapped;

        public override int Count => members.Members.Count;

        public override IEnumerable<CelValue> Keys => members.Members.Keys.Select(static key => new CelString(key));

        public override CelValue? Find(CelValue key)
        {
            if (key is not CelString { Value: var name })
            {
                return null;
            }

            _wrapped ??= new Dictionary<string, CelValue>(StringComparer.Ordinal);
            return _wrapped.TryGetValue(name, out CelValue? known) ? known
                : members.Find(name) is { } member ? _wrapped[name] = Wrap(member)
                : null;
        }
    }
}
