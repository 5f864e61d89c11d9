using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Cel.Values;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;

namespace Keelson.ApiServer.Admission.Matching;

/// <summary>
/// A request in the group and version in which a webhook or a policy wants it (apiserver,
/// pkg/admission/plugin/webhook/request/admissionreview.go).
/// </summary>
internal sealed class VersionedRequest(
    AdmissionAttributes attributes, ServedKind form, ApiDocument? value, ApiDocument? before)
{
    /// <summary>Options are a kind of every group; a review names them by this one.</summary>
    private const string OptionsVersion = "meta.k8s.io/v1";

    private static readonly JsonWriterOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public AdmissionAttributes Attributes => attributes;

    public ServedKind Form => form;

    public ApiDocument? Value => value;

    /// <summary>"null" if there is no value.</summary>
    public byte[] ValueJson => field ??= JsonOf(value);

    public CelValue CelObject => field ??= CelOf(ValueJson);

    public CelValue CelOldObject => field ??= CelOf(BeforeJson);

    public CelValue CelRequest => field ??= CelOf(Write(json => WriteRequest(json, uid: "")));

    private byte[] BeforeJson => field ??= JsonOf(before);

    public static CelValue CelOf(ApiDocument? document) => CelOf(JsonOf(document));

    /// <summary>A mutation must not rename the object: the client was authorized for the original name.</summary>
    public bool IsRenamedIn(ApiDocument changed) => attributes.Write.Name.Length > 0
        && (value, changed) is (KubernetesObject old, KubernetesObject next) && old.Metadata.Name != next.Metadata.Name;

    /// <param name="apiVersion">The fields of v1 and v1beta1 are the same.</param>
    public byte[] WriteReview(string apiVersion, string uid) => Write(json =>
    {
        json.WriteString("kind", "AdmissionReview");
        json.WriteString("apiVersion", apiVersion);
        json.WriteStartObject("request");
        WriteRequest(json, uid);
        WriteRaw(json, "object", ValueJson);
        WriteRaw(json, "oldObject", BeforeJson);
        json.WriteEndObject();
    });

    private static CelValue CelOf(byte[] json) => CelDocument.Wrap(DocumentNode.Parse(json));

    /// <param name="document">Null for JSON's null.</param>
    /// <param name="apiVersion">Null for that of its kind.</param>
    private static byte[] JsonOf(ApiDocument? document, string? apiVersion = null)
    {
        if (document is null)
        {
            return "null"u8.ToArray();
        }

        var buffer = new PooledBuffer();
        var writer = new JsonWriter(buffer);
        writer.BeginObject();
        ObjectJson.WriteProperties(writer, document, apiVersion ?? document.Kind.ApiVersion);
        writer.EndObject();
        byte[] json = buffer.Written.ToArray();
        buffer.Release();
        return json;
    }

    private static byte[] Write(Action<Utf8JsonWriter> writeProperties)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, Plain))
        {
            json.WriteStartObject();
            writeProperties(json);
            json.WriteEndObject();
        }

        return buffer.WrittenSpan.ToArray();
    }

    private static void WriteRaw(Utf8JsonWriter json, string name, byte[] document)
    {
        json.WritePropertyName(name);
        json.WriteRawValue(document, skipInputValidation: true);
    }

    private static void WriteUnlessEmpty(Utf8JsonWriter json, string name, string text)
    {
        if (text.Length > 0)
        {
            json.WriteString(name, text);
        }
    }

    private static void WriteTexts(Utf8JsonWriter json, string name, IEnumerable<string> texts)
    {
        json.WriteStartArray(name);
        foreach (string text in texts)
        {
            json.WriteStringValue(text);
        }

        json.WriteEndArray();
    }

    private static void WriteNames(Utf8JsonWriter json, string name, KindDescription kind, bool isResource)
    {
        json.WriteStartObject(name);
        json.WriteString("group", kind.Group);
        json.WriteString("version", kind.Version);
        json.WriteString(isResource ? "resource" : "kind", isResource ? kind.Plural : kind.Name);
        json.WriteEndObject();
    }

    private static void WriteUser(Utf8JsonWriter json, UserInfo user)
    {
        json.WriteStartObject("userInfo");
        WriteUnlessEmpty(json, "username", user.Name);
        WriteUnlessEmpty(json, "uid", user.Uid);
        WriteTexts(json, "groups", user.Groups);
        if (user.Extra.Count > 0)
        {
            json.WriteStartObject("extra");
            foreach ((string key, List<string> values) in user.Extra)
            {
                WriteTexts(json, key, values);
            }

            json.WriteEndObject();
        }

        json.WriteEndObject();
    }

    private void WriteRequest(Utf8JsonWriter json, string uid)
    {
        (ServedKind asked, string subresource) = attributes.Path;
        KindDescription kind = (value ?? before)!.Kind;
        json.WriteString("uid", uid);
        WriteNames(json, "kind", kind, isResource: false);
        WriteNames(json, "resource", form.Description, isResource: true);
        WriteUnlessEmpty(json, "subResource", subresource);
        WriteNames(json, "requestKind", kind == form.Description ? asked.Description : kind, isResource: false);
        WriteNames(json, "requestResource", asked.Description, isResource: true);
        WriteUnlessEmpty(json, "requestSubResource", subresource);
        WriteUnlessEmpty(json, "name", attributes.Name);
        WriteUnlessEmpty(json, "namespace", attributes.NamespaceName);
        json.WriteString("operation", attributes.Operation);
        WriteUser(json, attributes.Write.User);
        json.WriteBoolean("dryRun", attributes.Write.IsDryRun);
        WriteRaw(json, "options", JsonOf(attributes.Options, OptionsVersion));
    }
}
