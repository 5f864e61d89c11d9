namespace Keelson.Cel.Values;

/// <summary>
/// What a mutating policy constructs: Object{...}, Object.spec{...} or JSONPatch{...} (apiserver, pkg/cel/mutation).
/// </summary>
/// <param name="type">From <see cref="FindType"/>.</param>
/// <param name="fields">The fields that are set.</param>
internal sealed class CelStruct(CelType type, CelMap fields) : CelMap
{
    public const string ObjectName = "Object";
    public const string PatchName = "JSONPatch";

    public static readonly CelType PatchType = CelType.Object(PatchName, static field => field switch
    {
        "op" or "path" or "from" => CelType.String,
        "value" => CelType.Dyn,
        _ => null,
    });

    public override CelType Type => type;

    public override int Count => fields.Count;

    public override IEnumerable<CelValue> Keys => fields.Keys;

    /// <summary>Null if there is no such type. The fields of objects are checked when the patch is applied.</summary>
    public static CelType? FindType(string name) => name == PatchName ? PatchType
        : name.Split('.')[0] == ObjectName ? CelType.Object(name, static _ => CelType.Dyn)
        : null;

    public override CelValue? Find(CelValue key) => fields.Find(key);

    public override bool IsEqualTo(CelValue other, CostTracker tracker) =>
        other.Type.Name == type.Name && base.IsEqualTo(other, tracker);
}
