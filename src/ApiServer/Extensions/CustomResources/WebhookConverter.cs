using Keelson.ApiServer.Handlers.Discovery;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport.Webhooks;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Rules;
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
        try
        {
            ReadOnlySpan<byte> json = response is null ? "{}"u8 : response.Utf8.Span;
            TypeMeta type = TypeMeta.Read(json);
            Expect(target.ApiVersion, type.ApiVersion, "invalid groupVersion (expected {0}, received {1})");
            Expect(target.Name, type.Kind, "invalid kind (expected {0}, received {1})");
            var converted = (CustomObject)ObjectJson.Read(target, json);
            converted.Metadata = Restore(original.Metadata, converted.Metadata);
            return converted;
        }
        catch (ObjectFormatException exception)
        {
            throw new ObjectFormatException($"returned invalid object at index {index}: {exception.Message}");
        }
    }

    private static ObjectMeta Restore(ObjectMeta original, ObjectMeta converted)
    {
        Expect(original.Name, converted.Name, "must have the same name: {0} != {1}");
        Expect(original.Namespace, converted.Namespace, "must have the same namespace: {0} != {1}");
        Expect(original.Uid, converted.Uid, "must have the same UID: {0} != {1}");
        var errors = new FieldFaults();
        LabelRules.Check(converted.Labels, FieldPath.Of("metadata", "labels"), errors);
        ObjectMetaRules.CheckAnnotations(converted.Annotations, FieldPath.Of("metadata", "annotations"), errors);
        if (errors.All is [var first, ..])
        {
            throw new ObjectFormatException($"{first.Field}: {first.Message}");
        }

        ObjectMeta restored = original.Clone();
        (restored.Labels, restored.Annotations) = (converted.Labels, converted.Annotations);
        return restored;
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
        });
        byte[] review = output.Written.ToArray();
        output.Release();
        return review;
    }

    /// <summary>Webhooks of v1beta1 need not repeat the review's kind and uid.</summary>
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
        string? error = isStrict && type != new TypeMeta(_apiVersion, ConversionReview.Definition.Name)
                ? $"expected webhook response of {_apiVersion}, Kind=ConversionReview, "
                    + $"got {type.ApiVersion}, Kind={type.Kind}"
            : response is null ? "no response provided"
            : isStrict && response.Uid != uid ? $"expected response.uid=\"{uid}\", got \"{response.Uid}\""
            : response.Result.StatusValue == "Success" ? null
            : response.Result.Message.Length > 0 ? response.Result.Message
            : $"response.result.status was '{response.Result.StatusValue}', not 'Success'";
        return error is null ? response!.ConvertedObjects ?? [] : throw Failed(error);
    }
}
