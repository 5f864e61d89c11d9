using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Keelson.Compare.Cases;

namespace Keelson.Compare.Running;

/// <summary>
/// Differences that are kept on purpose. These and those of AvoidedInputs are all listed in
/// docs/operations/compatibility.md.
/// </summary>
internal static partial class AcceptedDifferences
{
    /// <summary>Marks a refusal of an object that was invalid before the request, too.</summary>
    public const string StoredErrors = "storedErrors";

    /// <summary>Whether kube-apiserver shows a defect that Keelson does not copy. The case ends there.</summary>
    public static bool IsDefect(Step step, JsonNode expected, JsonNode actual) => (int)expected["code"]! switch
    {
        422 when expected[StoredErrors] is not null && actual[StoredErrors] is null => true,
        // It does not notice other resources than CPU and memory in a container that had none.
        200 or 422 when HasOnly(actual, expected, "only cpu and memory resources") => true,
        // It confuses the name and the namespace of a webhook's service.
        422 when NamesWebhookService(expected) && NamesWebhookService(actual) => true,
        422 when (int)actual["code"]! == 422 && PassesSecondNone(expected, actual) => true,
        // It blames its own scheme for a custom resource's Scale that it cannot decode.
        400 when (int)actual["code"]! == 400 && expected.TextAt("body.message").StartsWith(
            "no kind is registered for the type v1.Scale", StringComparison.Ordinal) => true,
        // It takes an empty map for a change of an immutable object that has none.
        422 when RefusesEmptyData(step, expected, actual) => true,
        422 when RefusesHiddenPolicy(step, expected, actual) => true,
        // It lets an apply give a custom object's metadata a time that is none.
        _ when step is { IsCustom: true, ContentType: Step.Apply } && step.Body.Text().Contains("Timestamp\":")
            && HasOnly(actual, expected, "failed to convert new object") => true,
        // It panics on a bad request, and resets the stream.
        0 => expected.TextAt("body.message").Contains("INTERNAL_ERROR") && (int)actual["code"]! >= 400,
        // It calls a bad request an internal error, or fails on what it has stored itself.
        500 => (int)actual["code"]! is 400 or 409 or 422 || Failures().IsMatch(expected.TextAt("body.message"))
            || (step.IsCustom && step.Resource.EndsWith("/scale", StringComparison.Ordinal)
                && expected.TextAt("body.message").StartsWith("failed to convert new", StringComparison.Ordinal)),
        < 300 when ManagerDefects.IsShown(step, expected, actual) => true,
        // It lets the creator of a pod choose its QoS class.
        201 when step.Body.TextAt("status.qosClass") is { Length: > 0 } chosen
            && chosen == expected.TextAt("body.status.qosClass")
            && actual.TextAt("body.status.qosClass") is { Length: > 0 } own && own != chosen => true,
        200 when EndsPageOtherwise(step, expected, actual) => true,
        // Without an apiVersion, it decodes a patch's result as an internal type, which knows none of the fields.
        400 or 422 when step.Method == "PATCH" && !step.IsCustom && step.Body.Text().Contains("apiVersion")
            && NothingDecoded().IsMatch(expected.TextAt("body.message")) => true,
        // An apply without metadata takes the stored name away with the last label.
        400 when step.ContentType == Step.Apply && (int)actual["code"]! is 200 or 409 or 422
            && expected.TextAt("body.message").Contains("was undeterminable") => true,
        404 or 409 or 429 when EvictsBeforeRefusal(step, actual) => true,
        422 when EvictsBeforeRefusal(step, actual) && expected["warnings"].Children().Any() => true,
        // It takes a list for a custom resource's string that has a format.
        _ when HasOnly(actual, expected, "in body must be of type string: \"array\"") => true,
        // It lets an update choose this SELinux policy in place of another, although the feature is off.
        _ when step.Method != "POST" && HasOnly(actual, expected, "Unsupported value: \"MountOption\"") => true,
        _ => step.ContentType == Step.Apply && ManagerDefects.LosesEmptied(step, expected, actual),
    };

    /// <summary>It marks a pod as evicted before it checks the options of the deletion.</summary>
    public static bool EvictsBeforeRefusal(Step step, JsonNode actual) =>
        step.Resource.EndsWith("/eviction", StringComparison.Ordinal)
        && actual.TextAt("body.details.kind") == "DeleteOptions";

    /// <summary>Takes the others out of a response.</summary>
    public static void Remove(Step step, JsonNode response)
    {
        foreach (JsonObject node in response.Tree().OfType<JsonObject>())
        {
            // Descriptions are in Keelson's own words.
            node["columnDefinitions"].Children().ToList().ForEach(static column => column["description"].Detach());
            if (node.TextAt("kind") is "Table" or "PartialObjectMetadataList")
            {
                node[node.ContainsKey("rows") ? "rows" : "items"] ??= new JsonArray();
            }

            if (node.TextAt("kind") == "PartialObjectMetadata" && node.At("metadata.annotations") is JsonObject all)
            {
                RemoveConverted(all);
            }

            // Kubernetes prints a paramRef's selector as a Go structure.
            if (step.Resource.Contains("policybindings") && node["cells"] is JsonArray { Count: > 2 } binding
                && !NamedParameter().IsMatch($"{binding[2]}"))
            {
                binding[2] = "selector";
            }

            // Kubernetes gives these rows a cell without a column.
            if (step.Resource.Contains("/ipaddresses") && node["cells"] is JsonArray { Count: 3 } cells)
            {
                cells.RemoveAt(2);
            }
        }

        RemoveEchoes(step, response);
        response[ManagerDefects.EmptiesApplied].Detach();

        // Only the status subresource shows this field of an ExternalName.
        if (step.Resource.EndsWith("/status", StringComparison.Ordinal)
            && response.TextAt("body.spec.type") == "ExternalName")
        {
            response.At("body.spec.internalTrafficPolicy").Detach();
        }

        if (response.At("body.details.causes") is JsonArray { Count: > 1 } causes)
        {
            string message = response.TextAt("body.message");
            causes.RemoveAll(cause => IsSecondary($"{cause.TextAt("field")}: {cause.TextAt("message")}", message));
        }

        // It warns about the owners of a Scale, which are never stored.
        if (step.Resource.EndsWith("/scale", StringComparison.Ordinal))
        {
            (response["warnings"] as JsonArray)?.RemoveAll(static text => text!.ToString().Contains("dedups owner"));
        }

        // It warns about the template that an update replaces.
        if (step.Method != "POST" && step.Resource.Contains("/replicationcontrollers/"))
        {
            (response["warnings"] as JsonArray)?.RemoveAll(static text => text!.ToString().Contains("spec.template"));
        }
    }

    /// <summary>Where Kubernetes shows its Go types and storage keys, Keelson speaks of what the client sent.</summary>
    public static string WithoutInternals(string error) =>
        UnknownFields().Replace(
            MapKeys().Replace(FloatKeys().Replace(Internals().Replace(error, ""), WithoutExponent), ".$1"),
            static fields => string.Join(", ", fields.Value.Split(", ").Order(StringComparer.Ordinal)));

    /// <summary>Errors that only one of the servers adds to those of an object that is invalid anyway.</summary>
    private static bool IsSecondary(string error, string all) =>
        error.Contains("admin access to devices requires")
        || (error.Contains(".default") && error.Contains("must be of type") && all.Contains("values: \"array\""))
        || (error.EndsWith("must be a valid path", StringComparison.Ordinal) && UnsupportedKeyword().IsMatch(all));

    private static string WithoutExponent(Match number) =>
        double.Parse(number.Value, CultureInfo.InvariantCulture).ToString("F0", CultureInfo.InvariantCulture);

    /// <summary>Kubernetes adds the annotations of a conversion to whole objects only.</summary>
    private static void RemoveConverted(JsonObject annotations)
    {
        annotations.Children().Where(static value => ConvertedNames().IsMatch(value.GetPropertyName())).ToList()
            .ForEach(JsonTrees.Detach);
        if (annotations.Count == 0)
        {
            annotations.Detach();
        }
    }

    /// <summary>If it stores nothing, as in a dry run, it sends back what its storage would drop.</summary>
    private static void RemoveEchoes(Step step, JsonNode response)
    {
        if (step.IsDryRun || response.At("body.metadata.deletionTimestamp") is not null)
        {
            response.At("body.metadata.selfLink").Detach();
        }

        if (step.IsDryRun && (int)response["code"]! == 201)
        {
            response.At("body.metadata.resourceVersion").Detach();
        }
    }

    /// <summary>It lets "None" pass as a second cluster IP if it was the first, and then stumbles over it.</summary>
    private static bool PassesSecondNone(JsonNode expected, JsonNode actual) =>
        actual.TextAt("body.message").Contains("spec.clusterIPs[1]: Invalid value: \"None\"")
        && OtherCauses(expected).SetEquals(OtherCauses(actual));

    private static HashSet<string> OtherCauses(JsonNode response) =>
    [
        .. response.At("body.details.causes").Children()
            .Where(static cause => !cause.TextAt("field").StartsWith("spec.clusterIPs", StringComparison.Ordinal))
            .Select(JsonTrees.Text),
    ];

    private static bool RefusesEmptyData(Step step, JsonNode expected, JsonNode actual) =>
        EmptyData().Matches(step.Body.Text()).Any(
            field => HasOnly(expected, actual, $"{field}: Forbidden: field is immutable when `immutable` is set"));

    /// <summary>It validates the traffic policy of an ExternalName, which an update drops here.</summary>
    private static bool RefusesHiddenPolicy(Step step, JsonNode expected, JsonNode actual) =>
        step.Method != "POST" && HasOnly(expected, actual, "spec.internalTrafficPolicy: Unsupported")
        && $"{step.Body.Text()}{actual.Text()}".Contains("xternalName");

    /// <summary>Whether the first response has an error that the other lacks.</summary>
    private static bool HasOnly(JsonNode response, JsonNode other, string error) =>
        response.TextAt("body.message").Contains(error) && !other.TextAt("body.message").Contains(error);

    private static bool NamesWebhookService(JsonNode response) =>
        response.TextAt("body.message").Contains("clientConfig.service.name", StringComparison.OrdinalIgnoreCase);

    /// <summary>With a selector, a full page may have a token although the next one is empty.</summary>
    private static bool EndsPageOtherwise(Step step, JsonNode expected, JsonNode actual) =>
        step.Path.Contains("Selector=")
        && (expected.TextAt("body.metadata.continue") is "") != (actual.TextAt("body.metadata.continue") is "")
        && NamesIn(expected).SequenceEqual(NamesIn(actual));

    private static IEnumerable<string> NamesIn(JsonNode page) => page.Tree().OfType<JsonObject>()
        .Select(static node => node.TextAt("metadata.name")).Where(static name => name.Length > 0);

    [GeneratedRegex(@"^(deprecated\.daemonset\.template\.generation|autoscaling\.alpha\.kubernetes\.io/.*)$")]
    private static partial Regex ConvertedNames();

    [GeneratedRegex("""(?<=")(data|binaryData)(?=":\{\})""")]
    private static partial Regex EmptyData();

    [GeneratedRegex(@"Forbidden: (\S+ is not supported|items must be a schema)")]
    private static partial Regex UnsupportedKeyword();

    /// <summary>The table cell of a paramRef that has no selector.</summary>
    [GeneratedRegex("^(<unset>|[^=&]*/[^=&]*)$")]
    private static partial Regex NamedParameter();

    /// <summary>Only in the metadata of an embedded object does Kubernetes put a map's key in brackets.</summary>
    [GeneratedRegex("""(?<=unknown field "[^"]*)\[([^\]]*)\](?=[^"]*metadata\.)""")]
    private static partial Regex MapKeys();

    /// <summary>In a path, Kubernetes prints a large integer that identifies an element as a float.</summary>
    [GeneratedRegex(@"(?<=[\[,]\w*=)-?\d(\.\d+)?e\+\d+")]
    private static partial Regex FloatKeys();

    /// <summary>After a JSON patch, their order is that of a Go map.</summary>
    [GeneratedRegex("""unknown field "[^"]*"(, unknown field "[^"]*")+""")]
    private static partial Regex UnknownFields();

    [GeneratedRegex("was undeterminable|unknown field \"metadata\"")]
    private static partial Regex NothingDecoded();

    [GeneratedRegex(
        "^failed to create (manager for existing fields|typed live object)|^strconv|^invalid resource name|panic")]
    private static partial Regex Failures();

    [GeneratedRegex(
        """
        (?<=value:\ )(\[?\{.*\}\]?|"\{.*\}"|"map\[.*\]"|\[\]|null)(?=:\ |\ \(Field)  # a structure
        | (?<=distinguisherMethod\.type:\ Unsupported\ value:\ )"[^"]*"
        | (?<=supported\ values:\ )"MountOption",\x20
        # A dry run has an allocator of its own, with other words.
        | (?<=failed\ to\ allocate\ IP\ \S+\ the\ provided\ ).*(?=\ \(Field)
        | \n.*(?=\ \(Field)                                                         # the diff of two
        | StorageError:.*AdditionalErrorMsg:\x20
        # Why a body, a patch, a selector or a URL cannot be read.
        | (?<=cannot\ be\ handled\ as\ a\ \w+:\ |^patch:\ Invalid\ value:\ "(\\.|[^"\\])*":\ )(?!strict).*
        | (?<=error\ in\ our\ request|unable\ to\ parse\ requirement|valid\ URL:|provided\ is\ unrecognized).*
        | (?<=^failed\ to\ convert\ new\ object|contents\ redacted>).*
        | (?<=:\ expected\ [a-z\ ()]+,\ got\ ).*
        """,
        RegexOptions.Singleline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Internals();
}
