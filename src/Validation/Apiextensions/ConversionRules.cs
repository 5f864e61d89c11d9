using System.Security.Cryptography;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Custom;
using Keelson.Validation.Admissionregistration;

namespace Keelson.Validation.Apiextensions;

/// <summary>How a definition has its objects converted between versions.</summary>
internal static class ConversionRules
{
    private const string OnlyForWebhooks = "should not be set when strategy is not set to Webhook";

    private static readonly FieldPath Field = FieldPath.Of("spec", "conversion");
    private static readonly FieldPath Client = Field.Child("webhookClientConfig");
    private static readonly FieldPath Reviews = Field.Child("conversionReviewVersions");

    public static void Check(CustomResourceDefinitionSpec spec, CustomResourceDefinition? before, FieldFaults errors)
    {
        if (spec.Conversion is not { } conversion)
        {
            return;
        }

        if (conversion.Strategy != "None" && spec.PreserveUnknownFields)
        {
            errors.Invalid(
                Field.Child("strategy"), conversion.Strategy, "must be None if spec.preserveUnknownFields is true");
        }

        DefinitionRules.CheckChoice(conversion.Strategy, Field.Child("strategy"), errors, "None", "Webhook");
        List<string> reviews = conversion.Webhook?.ConversionReviewVersions ?? [];
        if (conversion.Strategy == "Webhook")
        {
            CheckClient(spec, before, errors);
            CheckReviews(reviews, errors);
            return;
        }

        if (conversion.Webhook?.ClientConfig is not null)
        {
            errors.Forbidden(Client, OnlyForWebhooks);
        }

        if (reviews.Count > 0)
        {
            errors.Forbidden(Reviews, OnlyForWebhooks);
        }
    }

    /// <summary>The webhook has a caBundle that contains no certificate.</summary>
    public static bool HasBadBundle(CustomResourceDefinitionSpec spec)
    {
        if (spec.Conversion?.Webhook?.ClientConfig?.CaBundle is not { Length: > 0 } bundle)
        {
            return false;
        }

        for (ReadOnlySpan<byte> rest = bundle; PemEncoding.TryFindUtf8(rest, out PemFields found);)
        {
            if (rest[found.Label].SequenceEqual("CERTIFICATE"u8))
            {
                return false;
            }

            rest = rest[found.Location.End..];
        }

        return true;
    }

    /// <summary>Many definitions come with a placeholder for the bundle, which a controller replaces.</summary>
    private static void CheckClient(
        CustomResourceDefinitionSpec spec, CustomResourceDefinition? before, FieldFaults errors)
    {
        if (spec.Conversion?.Webhook?.ClientConfig is not { } client)
        {
            errors.Required(Client, "required when strategy is set to Webhook");
            return;
        }

        WebhookClientRules.Check(client, Client, errors);
        if (before is not null && DefinitionConditions.IsTrue(before, DefinitionConditions.Established)
            && !HasBadBundle(before.Spec) && HasBadBundle(spec))
        {
            errors.Invalid(
                Client.Child("caBundle"),
                Convert.ToBase64String(client.CaBundle!),
                "unable to load root certificates: unable to parse bytes as PEM block");
        }
    }

    private static void CheckReviews(List<string> versions, FieldFaults errors)
    {
        if (versions.Count == 0)
        {
            errors.Required(Reviews);
            return;
        }

        HashSet<string> seen = [];
        foreach ((int index, string name) in versions.Index())
        {
            errors.InvalidIf(
                Reviews.At(index), name, seen.Add(name) ? Names.FaultsOfDns1035Label(name) : ["duplicate version"]);
        }

        if (!seen.Overlaps(["v1", "v1beta1"]))
        {
            errors.Invalid(Reviews, versions, "must include at least one of v1, v1beta1");
        }
    }
}
