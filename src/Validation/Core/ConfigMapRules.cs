using Keelson.Objects.Codecs;
using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Core;

/// <summary>kubernetes, pkg/apis/core/validation: ValidateConfigMap, ValidateConfigMapUpdate.</summary>
internal sealed class ConfigMapRules : RulesOf<ConfigMap>
{
    private const int BytesMax = 1024 * 1024;

    private static readonly FieldPath Data = FieldPath.Of("data");
    private static readonly FieldPath BinaryData = FieldPath.Of("binaryData");

    protected override void Check(ConfigMap value, FieldFaults errors)
    {
        long bytes = 0;
        foreach ((string key, string text) in value.Data ?? [])
        {
            errors.InvalidIf(Data.Key(key), key, Names.FaultsOfConfigKey(key));
            bytes += System.Text.Encoding.UTF8.GetByteCount(text);
            if (value.BinaryData?.ContainsKey(key) == true)
            {
                errors.Invalid(Data.Key(key), key, "duplicate of key present in binaryData");
            }
        }

        foreach ((string key, byte[] content) in value.BinaryData ?? [])
        {
            errors.InvalidIf(BinaryData.Key(key), key, Names.FaultsOfConfigKey(key));
            bytes += content.Length;
        }

        if (bytes > BytesMax)
        {
            // Upstream's path has an empty name.
            errors.TooLong(FieldPath.Of("[]"), BytesMax);
        }
    }

    protected override void CheckChange(ConfigMap value, ConfigMap before, FieldFaults errors)
    {
        if (before.Immutable == true)
        {
            CheckSame(value, before, errors);
        }

        CheckWhole(value, errors);
    }

    private static void CheckSame(ConfigMap value, ConfigMap before, FieldFaults errors)
    {
        const string Detail = "field is immutable when `immutable` is set";
        if (value.Immutable != true)
        {
            errors.Forbidden(FieldPath.Of("immutable"), Detail);
        }

        if (!MapCodec.AreEqual(value.Data, before.Data, string.Equals))
        {
            errors.Forbidden(Data, Detail);
        }

        if (!MapCodec.AreEqual(value.BinaryData, before.BinaryData, BytesCodec.AreEqual))
        {
            errors.Forbidden(BinaryData, Detail);
        }
    }
}
