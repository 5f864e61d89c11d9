using Keelson.Cel.Values;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;

namespace Keelson.ApiServer.Admission.Mutations;

/// <summary>
/// Turns the result of one mutation into JSON (apiserver, pkg/cel/mutation/dynamic/objects.go). Upstream converts
/// neither null nor bytes for an ApplyConfiguration, so such a mutation fails and changes nothing.
/// </summary>
internal sealed class MutationJson
{
    /// <summary>
    /// That of a request's body. A list that names one value many times is cheap in CEL, but not here.
    /// </summary>
    private const int BytesMax = 3 << 20;

    private long _size;

    /// <summary>Whether the result is an ApplyConfiguration, and no JSON patch.</summary>
    private bool _isConfiguration;

    /// <exception cref="PatchException">
    /// JSON has no such value, or an object's type is not that of its place.
    /// </exception>
    public DocumentNode Of(CelValue result)
    {
        _isConfiguration = result is not CelList;
        return Of(result, path: null, depth: 1);
    }

    private static PatchException Refuse(string why) => new(PatchError.Inapplicable, why);

    /// <param name="path">The name of the type that an object must have here; null if any will do.</param>
    private DocumentNode Of(CelValue value, string? path, int depth)
    {
        _size += value is CelString or CelBytes ? value.Size + 3 : 2;
        if (_size > BytesMax || depth > JsonObjectReader.DepthMax)
        {
            throw Refuse($"the result is larger than {BytesMax} bytes, or nested too deeply");
        }

        return value switch
        {
            CelNull => DocumentScalar.Null,
            CelBool flag => flag.Value ? DocumentScalar.True : DocumentScalar.False,
            CelString or CelTimestamp or CelDuration => new DocumentScalar(ScalarKind.Text, $"{value}"),
            CelBytes when _isConfiguration =>
                throw Refuse("bytes cannot be part of an ApplyConfiguration: convert them to a string"),
            CelBytes bytes => new DocumentScalar(ScalarKind.Text, Convert.ToBase64String(bytes.Value)),
            CelInt or CelUint => new DocumentScalar(ScalarKind.Number, $"{value}"),
            CelDouble number when double.IsFinite(number.Value) =>
                new DocumentScalar(ScalarKind.Number, number.Value.ToString("R", CultureInfo.InvariantCulture)),
            CelList list => new DocumentList([.. list.Items.Select(item => Of(item, path, depth + 1))]),
            CelMap map => OfMap(map, path, depth),
            CelError error => throw Refuse(error.Message),
            _ => throw Refuse($"a value of the type {value.Type.Name} cannot be part of an object"),
        };
    }

    private DocumentObject OfMap(CelMap map, string? path, int depth)
    {
        string? name = map is CelStruct { Type.Name: not CelStruct.PatchName and var own } ? own : null;
        if (name is not null && path is not null && name != path)
        {
            throw Refuse($"type mismatch: unexpected type name \"{name}\", expected \"{path}\", which matches field "
                + "name path from root Object type");
        }

        var members = new DocumentObject();
        foreach (CelValue key in map.Keys)
        {
            string field = (key as CelString)?.Value ?? throw Refuse(
                $"map key {key} is of type {key.Type.Name}, not string");
            if (_isConfiguration && map is CelStruct or CelMap.Built && map.Find(key) is CelNull)
            {
                // A null would erase what the user has set. A part that is copied from an object may have nulls.
                throw Refuse($"{field} is null, which an ApplyConfiguration cannot set: remove it with a JSONPatch");
            }

            _size += field.Length;
            members.Members[field] = Of(map.Find(key)!, name is null ? path : $"{name}.{field}", depth + 1);
        }

        return members;
    }
}
