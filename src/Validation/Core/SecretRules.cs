using System.Text.Json;
using Keelson.Objects.Codecs;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Json;

namespace Keelson.Validation.Core;

/// <summary>kubernetes, pkg/apis/core/validation: ValidateSecret, ValidateSecretUpdate.</summary>
internal sealed class SecretRules : RulesOf<Secret>
{
    private const int BytesMax = 1024 * 1024;
    private const string AccountName = "kubernetes.io/service-account.name";

    private static readonly FieldPath Data = FieldPath.Of("data");

    protected override void Check(Secret value, FieldFaults errors)
    {
        long bytes = 0;
        foreach ((string key, byte[] content) in value.Data ?? [])
        {
            errors.InvalidIf(Data.Key(key), key, Names.FaultsOfConfigKey(key));
            bytes += content.Length;
        }

        if (bytes > BytesMax)
        {
            errors.TooLong(Data, BytesMax);
        }

        CheckType(value, errors);
    }

    protected override void CheckChange(Secret value, Secret before, FieldFaults errors)
    {
        if (value.Type != before.Type)
        {
            errors.Immutable(FieldPath.Of("type"), value.Type);
        }

        const string Detail = "field is immutable when `immutable` is set";
        if (before.Immutable == true && value.Immutable != true)
        {
            errors.Forbidden(FieldPath.Of("immutable"), Detail);
        }

        if (before.Immutable == true && !MapCodec.AreEqual(value.Data, before.Data, BytesCodec.AreEqual))
        {
            errors.Forbidden(Data, Detail);
        }

        CheckWhole(value, errors);
    }

    private static void CheckType(Secret value, FieldFaults errors)
    {
        switch (value.Type)
        {
            case "kubernetes.io/service-account-token":
                if (string.IsNullOrEmpty(value.Metadata.Annotations?.GetValueOrDefault(AccountName)))
                {
                    errors.Required(FieldPath.Of("metadata", "annotations").Key(AccountName));
                }

                break;
            case "kubernetes.io/dockercfg":
                CheckJson(value, ".dockercfg", errors);
                break;
            case "kubernetes.io/dockerconfigjson":
                CheckJson(value, ".dockerconfigjson", errors);
                break;
            case "kubernetes.io/basic-auth" when !Has(value, "username") && !Has(value, "password"):
                errors.Required(Data.Key("username"));
                errors.Required(Data.Key("password"));
                break;
            case "kubernetes.io/ssh-auth" when value.Data?.GetValueOrDefault("ssh-privatekey") is not { Length: > 0 }:
                errors.Required(Data.Key("ssh-privatekey"));
                break;
            case "kubernetes.io/tls":
                CheckPresence(value, "tls.crt", errors);
                CheckPresence(value, "tls.key", errors);
                break;
        }
    }

    private static bool Has(Secret value, string key) => value.Data?.ContainsKey(key) == true;

    private static void CheckPresence(Secret value, string key, FieldFaults errors)
    {
        if (!Has(value, key))
        {
            errors.Required(Data.Key(key));
        }
    }

    private static void CheckJson(Secret value, string key, FieldFaults errors)
    {
        CheckPresence(value, key, errors);
        if (value.Data?.GetValueOrDefault(key) is { } content && ValidateObject(content) is { } error)
        {
            errors.Invalid(Data.Key(key), "<secret contents redacted>", error);
        }
    }

    private static string? ValidateObject(byte[] content)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(content, new() { MaxDepth = JsonObjectReader.DepthMax });
            return document.RootElement.ValueKind is JsonValueKind.Object or JsonValueKind.Null
                ? null
                : "must be a JSON object";
        }
        catch (JsonException)
        {
            return "invalid JSON";
        }
    }
}
