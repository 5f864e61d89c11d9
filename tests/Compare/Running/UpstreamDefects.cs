using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Keelson.Compare.Cases;

namespace Keelson.Compare.Running;

/// <summary>
/// Defects of kube-apiserver that Keelson does not copy, and that explain a whole response. All are listed in
/// tests/Compare/README.md.
/// </summary>
internal static partial class UpstreamDefects
{
    /// <summary>Marks a refusal of an object that was invalid before the request, too.</summary>
    public const string StoredErrors = "storedErrors";

    private static readonly (string Name, Func<Exchange, bool> IsShown)[] All =
    [
        ("refuses what it has stored", static x => x.Expected[StoredErrors] is not null
            && x.Actual[StoredErrors] is null),
        ("lets a resize add other resources", static x => x.ExpectedCode is 200 or 422
            && x.IsExtra("only cpu and memory resources")),
        ("confuses a webhook service's name and namespace", static x => x.ExpectedCode == 422
            && NamesWebhookService(x.ExpectedMessage) && NamesWebhookService(x.ActualMessage)),
        ("stumbles over None as a second cluster IP", PassesSecondNone),
        ("allocates a second cluster IP beside None", static x => x.IsMissing("Invalid value: [\"None\",\"10.96.255.")
            && x.ActualMessage.Contains("[\"None\"]: may not change once set")),
        ("returns fields that it would prune, if it stores nothing", EchoesUnpruned),
        ("tests a string by its escapes", TestsEscapes),
        ("takes any kind for a custom status", static x => x.Step is { IsCustom: true, Method: "PUT" }
            && x.Step.Resource.EndsWith("/status", StringComparison.Ordinal) && x.IsExtra("invalid: kind: Invalid")),
        ("blames its scheme for a custom Scale", static x => x is { ExpectedCode: 400, ActualCode: 400 }
            && x.ExpectedMessage.StartsWith("no kind is registered for the type v1.Scale", StringComparison.Ordinal)),
        ("takes empty data for a change of an immutable object", RefusesEmptyData),
        ("validates the hidden traffic policy of an ExternalName", RefusesHiddenPolicy),
        ("takes any value for a time in custom metadata", static x => x.Step.IsCustom
            && x.Step.ContentType == Step.Apply && x.RequestText.Contains("Timestamp\":")
            && x.IsExtra("failed to convert new object")),
        ("panics on a bad request", static x => x is { ExpectedCode: 0, ActualCode: >= 400 }
            && x.ExpectedMessage.Contains("INTERNAL_ERROR")),
        ("calls a bad request an internal error", static x => x.ExpectedCode == 500
            && (x.ActualCode is 400 or 409 or 422 || FailsOnCustomScale(x))),
        ("fails on what it has stored", static x => x.ExpectedCode == 500 && Failures().IsMatch(x.ExpectedMessage)),
        ("stores a write that changes nothing", ManagerDefects.StoresUnchanged),
        ("forgets all managers", ManagerDefects.ForgetsManagers),
        ("splits a manager", ManagerDefects.SplitsManager),
        ("gives a manager an empty value for a missing one", ManagerDefects.CountsEmptyAsChange),
        ("drops what an apply states as empty", ManagerDefects.LosesEmptied),
        ("lets a pod's creator choose the QoS class", KeepsChosenClass),
        ("ends a page with a selector otherwise", EndsPageOtherwise),
        ("knows no field after a patch of apiVersion", static x => x.ExpectedCode is 400 or 422
            && x.Step is { Method: "PATCH", IsCustom: false } && x.RequestText.Contains("apiVersion")
            && (NothingDecoded().IsMatch(x.ExpectedMessage)
                || (x.IsMissing("unknown field") && x.IsExtra("was undeterminable")))),
        ("loses the name with the last label", static x => x is { ExpectedCode: 400, ActualCode: 200 or 409 or 422 }
            && x.Step.ContentType == Step.Apply && x.ExpectedMessage.Contains("was undeterminable")),
        ("evicts before it checks the options", static x => MarksBeforeRefusal(x)
            && (x.ExpectedCode is 404 or 409 or 429
                || (x.ExpectedCode == 422 && x.Expected["warnings"].Children().Any()))),
        ("checks an eviction's empty uid last", static x => MarksForEmptyUid(x)
            && x.IsMissing("the ResourceVersion in the precondition") && x.IsExtra("the UID in the precondition")),
        ("takes a list for a string with a format", static x => x.IsExtra("in body must be of type string: \"array\"")),
        ("takes an unknown null for any other field in CEL", static x => x.RequestText.Contains(":null")
            && x.IsExtra("failed rule: self == oldSelf")),
        ("checks a default against a type that objects need not have", ChecksOverriddenType),
        ("applies a format to a default that is no string", AppliesFormat),
        ("looks for the schema of selectable fields in the wrong place", static x =>
            x.IsMissing("selectableFields: Invalid value: \"\": may only be set when")
            && x.Step.Body.At("spec.versions") is JsonArray { Count: > 1 } versions
            && versions.All(static version => version.At("schema.openAPIV3Schema") is not null)),
        ("checks includeObject last", static x => x.ActualMessage.Contains("includeObject: Invalid value")
            && x.ExpectedCode >= 400),
        ("lets an update choose MountOption", static x => x.Step.Method != "POST"
            && x.IsExtra("Unsupported value: \"MountOption\"")),
    ];

    /// <summary>
    /// The name of the first defect that explains why the responses differ; null if none does. No defect excuses a
    /// failure of Keelson. An apply with an unknown field is no failure: both servers refuse it with status 500.
    /// </summary>
    public static string? Find(Exchange exchange) =>
        JsonNode.DeepEquals(exchange.Expected, exchange.Actual) ? null
        : StopsAtUnknownField(exchange) ? "stops at an applied field that is unknown"
        : Exchange.IsFailure(exchange.Actual) ? null
        : Array.Find(All, defect => defect.IsShown(exchange)).Name;

    /// <summary>Whether the servers may hold different objects after equal responses.</summary>
    public static bool DivergesUnseen(Exchange x) =>
        MarksBeforeRefusal(x) || StoresHiddenPolicy(x) || ScalesWithoutManager(x) || MarksForEmptyUid(x);

    /// <summary>An empty uid fails only the deletion of an eviction, after the pod was marked.</summary>
    private static bool MarksForEmptyUid(Exchange x) =>
        x.ExpectedCode == 409 && x.Step.Body.At("deleteOptions.preconditions.uid")?.ToString() is "";

    /// <summary>A custom resource's scale gets no manager if it has no apiVersion.</summary>
    private static bool ScalesWithoutManager(Exchange x) =>
        x.Step is { IsCustom: true, ContentType: not Step.Apply }
        && x.Step.Resource.EndsWith("/scale", StringComparison.Ordinal)
        && (x.Step.Method == "PUT" ? x.Step.Body.TextAt("apiVersion") is "" : x.RequestText.Contains("apiVersion"));

    /// <summary>It marks a pod as evicted although it then refuses the options of the deletion.</summary>
    private static bool MarksBeforeRefusal(Exchange x) =>
        x.Step.Resource.EndsWith("/eviction", StringComparison.Ordinal)
        && x.Actual.TextAt("body.details.kind") == "DeleteOptions";

    /// <summary>An applied object is pruned when it is stored, so not if it loses its last finalizer.</summary>
    private static bool EchoesUnpruned(Exchange x)
    {
        if (x.Step is not { IsCustom: true, ContentType: Step.Apply }
            || x.Expected.At("body.metadata.deletionTimestamp") is null
            || x.Expected.At("body.metadata.finalizers").Children().Any())
        {
            return false;
        }

        JsonNode expected = x.Expected.DeepClone();
        return Prune(expected.At("body.spec"), x.Actual.At("body.spec")) > 0
            && Mismatch.Find(x.Step, expected, x.Actual).Count == 0;
    }

    /// <summary>Removes and counts the fields that the model lacks.</summary>
    private static int Prune(JsonNode? value, JsonNode? model) => (value, model) switch
    {
        (JsonArray list, JsonArray kept) => list.Zip(kept, Prune).Sum(),
        (JsonObject fields, JsonObject kept) => fields.ToList().Sum(field =>
            !kept.ContainsKey(field.Key) && fields.Remove(field.Key) ? 1 : Prune(field.Value, kept[field.Key])),
        _ => 0,
    };

    /// <summary>A JSON patch's test compares bytes, and Go has escaped these characters in the stored value.</summary>
    private static bool TestsEscapes(Exchange x) =>
        x.Step.ContentType == Step.JsonPatch && x.IsMissing("error in our request") && x.Step.Body.Children().Any(
            static edit => edit.TextAt("op") == "test" && edit.At("value").Text().AsSpan().ContainsAny("<>&\\"));

    /// <summary>
    /// Which other errors it has found by then depends on the order of a Go map (structured-merge-diff,
    /// typed/validate.go: visitMapItems).
    /// </summary>
    private static bool StopsAtUnknownField(Exchange x)
    {
        static HashSet<string> ErrorsIn(string message) =>
        [
            .. message.Split("): ", 2)[^1].Split("\n  ").Except(["errors:"])
                .Select(AcceptedDifferences.WithoutInternals),
        ];
        return x is { ExpectedCode: 500, ActualCode: 500 } && x.ExpectedMessage.Contains("field not declared in schema")
            && ErrorsIn(x.ExpectedMessage).IsProperSubsetOf(ErrorsIn(x.ActualMessage));
    }

    private static bool FailsOnCustomScale(Exchange x) =>
        x.Step.IsCustom && x.Step.Resource.EndsWith("/scale", StringComparison.Ordinal)
        && x.ExpectedMessage.StartsWith("failed to convert new", StringComparison.Ordinal);

    private static bool ChecksOverriddenType(Exchange x) =>
        x.ExpectedMessage.Contains(".default") && x.IsMissing("in body must be of type") && x.Step.Body.Tree().Exists(
            static schema => schema.TextAt("x-kubernetes-int-or-string") == "true" && schema.At("type") is not null);

    /// <summary>It then takes the format for a type (kube-openapi, pkg/validation/validate/type.go).</summary>
    private static bool AppliesFormat(Exchange x) =>
        x.ExpectedMessage.Contains(".default") && x.Step.Body.Tree().Exists(schema =>
            schema.TextAt("format") is { Length: > 0 } format && schema.TextAt("type") != "string"
            && x.IsMissing($"in body must be of type {format}:"));

    private static bool KeepsChosenClass(Exchange x) =>
        x.ExpectedCode == 201 && x.Step.Body.TextAt("status.qosClass") is { Length: > 0 } chosen
        && chosen == x.Expected.TextAt("body.status.qosClass")
        && x.Actual.TextAt("body.status.qosClass") is { Length: > 0 } own && own != chosen;

    /// <summary>It lets "None" pass as a later cluster IP if it was the first.</summary>
    private static bool PassesSecondNone(Exchange x) =>
        x is { ExpectedCode: 422, ActualCode: 422 }
        && LaterNone().IsMatch(x.ActualMessage)
        && OtherCauses(x.Expected).SetEquals(OtherCauses(x.Actual));

    private static HashSet<string> OtherCauses(JsonNode response) =>
    [
        .. response.At("body.details.causes").Children()
            .Where(static cause => !cause.TextAt("field").StartsWith("spec.clusterIPs", StringComparison.Ordinal))
            .Select(JsonTrees.Text),
    ];

    private static bool RefusesEmptyData(Exchange x) => x.Step.EmptiedPointers().Any(pointer =>
        pointer is "/data" or "/binaryData"
        && x.IsMissing($"{pointer[1..]}: Forbidden: field is immutable when `immutable` is set"));

    /// <summary>It stores the traffic policy of an ExternalName, but shows it to hardly any request.</summary>
    private static bool StoresHiddenPolicy(Exchange x) =>
        x.Expected.TextAt("body.spec.type") == "ExternalName"
        && $"{x.RequestText}{x.Expected.Text()}".Contains("internalTrafficPolicy");

    /// <summary>An update drops that policy here.</summary>
    private static bool RefusesHiddenPolicy(Exchange x) =>
        x.Step.Method != "POST" && x.IsMissing("spec.internalTrafficPolicy: Unsupported")
        && $"{x.RequestText}{x.Actual.Text()}".Contains("xternalName");

    private static bool NamesWebhookService(string message) =>
        message.Contains("clientConfig.service.name", StringComparison.OrdinalIgnoreCase);

    /// <summary>With a selector for the namespace, a full page may have a token although the next is empty.</summary>
    private static bool EndsPageOtherwise(Exchange x) =>
        x.ExpectedCode == 200 && x.Step.Path.Contains("Selector=metadata.namespace")
        && (x.Expected.TextAt("body.metadata.continue") is "") != (x.Actual.TextAt("body.metadata.continue") is "")
        && NamesIn(x.Expected).SequenceEqual(NamesIn(x.Actual));

    private static IEnumerable<string> NamesIn(JsonNode page) => page.Tree().OfType<JsonObject>()
        .Select(static node => node.TextAt("metadata.name")).Where(static name => name.Length > 0);

    [GeneratedRegex(@"spec\.clusterIPs\[[1-9]\]: Invalid value: ""None""")]
    private static partial Regex LaterNone();

    /// <summary>Without an apiVersion, it decodes a patch's result as an internal type.</summary>
    [GeneratedRegex("was undeterminable|unknown field \"metadata\"")]
    private static partial Regex NothingDecoded();

    [GeneratedRegex(
        "^failed to create (manager for existing fields|typed live object)|^strconv|^invalid resource name|panic")]
    private static partial Regex Failures();
}
