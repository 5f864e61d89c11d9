using System.Text;
using System.Text.Json;
using Keelson.Base.Codec;
using Keelson.Controllers.Pods;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Json;

namespace Keelson.Controllers.History;

/// <summary>
/// What a ControllerRevision holds: a patch that restores a pod template (kubernetes, pkg/controller/daemon/update.go:
/// getPatch). Keys are sorted as Go sorts those of maps, because kubectl compares the bytes with its own.
/// </summary>
internal static class RevisionData
{
    public static RawJson Of(PodTemplateSpec template)
    {
        var buffer = new PooledBuffer();
        ObjectJson.Write(new JsonWriter(buffer), new PodTemplate { Template = template });
        using JsonDocument document = JsonDocument.Parse(buffer.Written.ToArray());
        buffer.Release();
        string members = Members(document.RootElement.GetProperty("template"));
        return RawJson.Parse(
            Encoding.UTF8.GetBytes("{\"spec\":{\"template\":{\"$patch\":\"replace\"," + members + "}}}"))!;
    }

    /// <summary>With today's defaults. Null if the data is something else: anybody may write revisions.</summary>
    public static PodTemplateSpec? TemplateOf(ControllerRevision revision)
    {
        if (revision.Data is not { } data)
        {
            return null;
        }

        try
        {
            var patch = (DaemonSet)ObjectJson.Read(DaemonSet.Definition, data.Utf8.Span);
            ObjectDefaults.Apply(patch);
            return patch.Spec.Template.Spec.Containers is { Count: > 0 } ? patch.Spec.Template : null;
        }
        catch (ObjectFormatException)
        {
            return null;
        }
    }

    /// <summary>FNV-1 (kubernetes, pkg/controller/history: HashControllerRevision).</summary>
    public static string Hash(RawJson data, int collisions)
    {
        uint hash = 2166136261;
        string text = string.Create(CultureInfo.InvariantCulture, $"{data}{collisions}");
        foreach (byte next in Encoding.UTF8.GetBytes(text))
        {
            hash = unchecked(hash * 16777619) ^ next;
        }

        return HashText.Of(hash);
    }

    private static string Sorted(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => "{" + Members(value) + "}",
        JsonValueKind.Array => $"[{string.Join(',', value.EnumerateArray().Select(Sorted))}]",
        _ => value.GetRawText(),
    };

    private static string Members(JsonElement value) => string.Join(
        ',',
        value.EnumerateObject().OrderBy(static member => member.Name, StringComparer.Ordinal)
            .Select(static member => $"\"{JsonEncodedText.Encode(member.Name)}\":{Sorted(member.Value)}"));
}
