using System.Text;
using Keelson.ApiServer.Handlers.Discovery;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport.Webhooks;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Patches;
using Keelson.Objects.Rules;
using Keelson.Objects.Schemas;
using Keelson.Validation;

namespace Keelson.ApiServer.Extensions.CustomResources;

/// <summary>
/// Converts objects through a definition's webhook. Of the result, only content, labels and annotations are accepted
/// (apiextensions-apiserver, pkg/apiserver/conversion/webhook_converter.go).
/// </summary>
internal sealed class WebhookConverter(WebhookConversion webhook, DefinitionServices services) : IVersionConverter
{
    /// <summary>Callers ask for about a megabyte of objects at a time, which may grow.</summary>
    private const int ResponseBytesMax = 32 << 20;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private static readonly string[] UsedMetadata = ["name", "namespace", "uid", "labels", "annotations"];

    private readonly WebhookAddress _address = WebhookAddress.Of(webhook.ClientConfig!);

    /// <summary>Both versions of the review have the same fields.</summary>
    private readonly string _apiVersion = "apiextensions.k8s.io/"
        + (webhook.ConversionReviewVersions?.Find(static version => version is "v1" or "v1beta1") ?? "v1");

    public async ValueTask<ApiResult<CustomObject[]>> ConvertAsync(
        IReadOnlyList<CustomObject> values, KindDescription target, CancellationToken cancellation)
    {
        string uid = services.Random.NewUid();
        WebhookReply reply = await services.Webhooks.PostAsync(
            _address, WriteReview(uid, values, target), Timeout, ResponseBytesMax, cancellation);
        cancellation.ThrowIfCancellationRequested();
        try
        {
            List<RawJson?> responses = Open(reply.Body ?? throw Failed(reply.Error), uid);
            return responses.Count == values.Count
                ? values.Select((value, index) => Take(responses[index], value, target, index)).ToArray()
                : throw new ObjectFormatException($"returned {responses.Count} objects, expected {values.Count}");
        }
        catch (ObjectFormatException exception)
        {
            KindDescription from = values[0].Kind;
            return new StatusError(
                500, "", $"conversion webhook for {from.ApiVersion}, Kind={from.Name} {exception.Message}");
        }
    }

    private static ObjectFormatException Failed(string why) => new($"failed: {why}");

    private static CustomObject Take(RawJson? response, CustomObject original, KindDescription target, int index)
    {
        string part = $"object at index {index}";
        try
        {
            ReadOnlySpan<byte> json = response is null ? "{}"u8 : response.Utf8.Span;
            TypeMeta type = TypeMeta.Read(json);
            Expect(target.ApiVersion, type.ApiVersion, "invalid groupVersion (expected {0}, received {1})");
            Expect(target.Name, type.Kind, "invalid kind (expected {0}, received {1})");
            CustomObject converted = Read(target, json);
            (ObjectMeta before, ObjectMeta after) = (original.Metadata, converted.Metadata);
            if (index == 0)
            {
                part = "object";
            }

            Expect(before.Name, after.Name, "must have the same name: {0} != {1}");
            Expect(before.Namespace, after.Namespace, "must have the same namespace: {0} != {1}");
            Expect(before.Uid, after.Uid, "must have the same UID: {0} != {1}");
            part = index == 0 ? "metadata" : $"metadata in {part}";
            RefuseNulls("labels", after.Labels?.Values, json);
            RefuseNulls("annotations", after.Annotations?.Values, json);
            converted.Metadata = Restore(before, after);
            return converted;
        }
        catch (ObjectFormatException exception)
        {
            throw new ObjectFormatException($"returned invalid {part}: {exception.Message}");
        }
    }

    /// <summary>The metadata that is ignored may be malformed.</summary>
    private static CustomObject Read(KindDescription target, ReadOnlySpan<byte> json)
    {
        try
        {
            return (CustomObject)ObjectJson.Read(target, json);
        }
        catch (ObjectFormatException)
        {
            DocumentNode value = DocumentNode.Parse(json);
            if ((value as DocumentObject)?.Find("metadata") is not DocumentObject { Members: var members })
            {
                throw;
            }

            Array.ForEach([.. members.Keys.Except(UsedMetadata)], name => members.Remove(name));
            return (CustomObject)ObjectJson.Read(target, Encoding.UTF8.GetBytes(Documents.TextOf(value)));
        }
    }

    /// <summary>A null was read as an empty string, so only objects with one are read again.</summary>
    private static void RefuseNulls(string field, IEnumerable<string>? values, ReadOnlySpan<byte> json)
    {
        if (values?.Contains("") != true || json.IndexOf("null"u8) < 0)
        {
            return;
        }

        var metadata = (DocumentNode.Parse(json) as DocumentObject)?.Find("metadata") as DocumentObject;
        if (metadata?.Find(field) is DocumentObject { Members: var members }
            && members.FirstOrDefault(static member => member.Value == DocumentScalar.Null).Key is { } key)
        {
            throw new ObjectFormatException(
                $"metadata.{field}[{key}] must be a string, but is <nil> in converted object");
        }
    }

    private static ObjectMeta Restore(ObjectMeta original, ObjectMeta converted)
    {
        ObjectMeta restored = original.Clone();
        (restored.Labels, restored.Annotations) = (converted.Labels, converted.Annotations);
        // Errors that the webhook did not make are for the validation of the object to report.
        if (restored.DeepEquals(original))
        {
            return restored;
        }

        var errors = new FieldFaults();
        LabelRules.Check(converted.Labels, FieldPath.Of("metadata", "labels"), errors);
        ObjectMetaRules.CheckAnnotations(converted.Annotations, FieldPath.Of("metadata", "annotations"), errors);
        return errors.Count == 0 ? restored : throw new ObjectFormatException(errors.Summarize());
    }

    private static void Expect(string wanted, string found, string format)
    {
        if (wanted != found)
        {
            throw new ObjectFormatException(string.Format(CultureInfo.InvariantCulture, format, wanted, found));
        }
    }

    private byte[] WriteReview(string uid, IReadOnlyList<CustomObject> values, KindDescription target)
    {
        var output = new PooledBuffer();
        var json = new JsonWriter(output);
        json.Object(() =>
        {
            json.Text("kind", ConversionReview.Definition.Name);
            json.Text("apiVersion", _apiVersion);
            json.Object("request", () =>
            {
                json.Text("uid", uid);
                json.Text("desiredAPIVersion", target.ApiVersion);
                json.Array("objects", values, value => ObjectJson.Write(json, value));
            });
            // Upstream sends an empty response, which a webhook may fill in and return.
            json.Property("response");
            json.Raw("""{"uid":"","convertedObjects":null,"result":{"metadata":{}}}"""u8);
        });
        byte[] review = output.Written.ToArray();
        output.Release();
        return review;
    }

    /// <summary>Webhooks of v1beta1 may leave out the review's kind and apiVersion, and send any uid.</summary>
    private List<RawJson?> Open(byte[] body, string uid)
    {
        TypeMeta type;
        ConversionResponse? response;
        try
        {
            type = TypeMeta.Read(body);
            response = ((ConversionReview)ObjectJson.Read(ConversionReview.Definition, body)).Response;
        }
        catch (ObjectFormatException exception)
        {
            throw Failed($"its response is not a ConversionReview: {exception.Message}");
        }

        bool isStrict = _apiVersion == ConversionReview.Definition.ApiVersion;
        bool Differs(string found, string wanted) => found != wanted && (isStrict || found.Length > 0);
        string? error = Differs(type.ApiVersion, _apiVersion) || Differs(type.Kind, ConversionReview.Definition.Name)
                ? $"expected webhook response of {_apiVersion}, Kind=ConversionReview, "
                    + $"got {(type.ApiVersion.Contains('/') ? "" : "/")}{type.ApiVersion}, Kind={type.Kind}"
            : response is null ? "no response provided"
            : isStrict && response.Uid != uid ? $"expected response.uid=\"{uid}\", got \"{response.Uid}\""
            : response.Result.StatusValue == "Success" ? null
            : response.Result.Message.Length > 0 ? response.Result.Message
            : $"response.result.status was '{response.Result.StatusValue}', not 'Success'";
        return error is null ? response!.ConvertedObjects ?? [] : throw Failed(error);
    }
}
