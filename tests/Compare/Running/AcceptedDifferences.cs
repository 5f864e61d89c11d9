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

    private const string Managers = "body.metadata.managedFields";

    /// <summary>Whether kube-apiserver shows a defect that Keelson does not copy. The case ends there.</summary>
    public static bool IsDefect(Step step, JsonNode expected, JsonNode actual) => (int)expected["code"]! switch
    {
        422 when expected[StoredErrors] is not null && actual[StoredErrors] is null => true,
        200 or 422 when ResizesOtherResources(expected, actual) => true,
        // It confuses the name and the namespace of a webhook's service.
        422 when NamesWebhookService(expected) && NamesWebhookService(actual) => true,
        422 when (int)actual["code"]! == 422 && PassesSecondNone(expected, actual) => true,
        // It blames its own scheme for a custom resource's Scale that it cannot decode.
        400 when (int)actual["code"]! == 400 && expected.TextAt("body.message").StartsWith(
            "no kind is registered for the type v1.Scale", StringComparison.Ordinal) => true,
        // It takes an empty map for a change of an immutable object that has none.
        422 when (int)actual["code"]! == 200 && EmptyData().IsMatch(step.Body.Text())
            && expected.TextAt("body.message").EndsWith("when `immutable` is set", StringComparison.Ordinal) => true,
        // It panics on a bad request, and resets the stream.
        0 => expected.TextAt("body.message").Contains("INTERNAL_ERROR") && (int)actual["code"]! >= 400,
        // It calls a bad request an internal error, or fails on what it has stored itself.
        500 => (int)actual["code"]! is 400 or 409 or 422 || Failures().IsMatch(expected.TextAt("body.message"))
            || (step.IsCustom && step.Resource.EndsWith("/scale", StringComparison.Ordinal)
                && expected.TextAt("body.message").StartsWith("failed to convert new", StringComparison.Ordinal)),
        < 300 when ForgetsManagers(step, expected, actual) && DiffersOnlyInManagers(step, expected, actual) => true,
        200 when SplitsManager(expected) && DiffersOnlyInManagers(step, expected, actual) => true,
        200 when StoresUnchanged(step, expected, actual) => true,
        200 when EndsPageOtherwise(step, expected, actual) => true,
        // Without an apiVersion, it decodes a patch's result as an internal type, which knows none of the fields.
        400 or 422 when step.Method == "PATCH" && !step.IsCustom && step.Body.Text().Contains("apiVersion")
            && NothingDecoded().IsMatch(expected.TextAt("body.message")) => true,
        _ => step is { IsCustom: true, ContentType: Step.Apply } && LosesEmptied(step, expected, actual),
    };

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

        // Only the status subresource shows this field of an ExternalName.
        if (step.Resource.EndsWith("/status", StringComparison.Ordinal)
            && response.TextAt("body.spec.type") == "ExternalName")
        {
            response.At("body.spec.internalTrafficPolicy").Detach();
        }

        // Here, admin access is checked only in a claim that is otherwise valid.
        if (response.At("body.details.causes") is JsonArray { Count: > 1 } causes)
        {
            causes.RemoveAll(static cause => cause.TextAt("message").Contains("admin access to devices requires"));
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
            MapKeys().Replace(Internals().Replace(error, ""), ".$1"),
            static fields => string.Join(", ", fields.Value.Split(", ").Order(StringComparer.Ordinal)));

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

    /// <summary>
    /// It stores an update that changes nothing if it has not stored the defaults yet, and counts it as a generation or
    /// as a change of the field's manager if an empty list, an empty map or a null is dropped.
    /// </summary>
    private static bool StoresUnchanged(Step step, JsonNode expected, JsonNode actual)
    {
        bool hasEmpty = ((string[])["[]", ":{}", ":null"]).Any(step.Body.Text().Contains);
        string[] counters = hasEmpty ? ["resourceVersion", "generation"] : ["resourceVersion"];
        (expected, actual) = (expected.DeepClone(), actual.DeepClone());
        Remove(step, expected);
        Remove(step, actual);
        bool isRaised = false;
        foreach (string path in counters.Select(static name => $"body.metadata.{name}"))
        {
            if (long.TryParse(expected.TextAt(path), out long theirs)
                && long.TryParse(actual.TextAt(path), out long own) && theirs > own)
            {
                isRaised = true;
                expected.At(path).Detach();
                actual.At(path).Detach();
            }
        }

        if (hasEmpty)
        {
            expected.At(Managers).Detach();
            actual.At(Managers).Detach();
        }

        return isRaised && step.Method is "PUT" or "PATCH" && JsonNode.DeepEquals(expected, actual);
    }

    /// <summary>It forgets all managers of an object when a list's element lacks its key.</summary>
    private static bool ForgetsManagers(Step step, JsonNode expected, JsonNode actual) =>
        actual.At(Managers) is { } managers
        && (managers.Text().Contains("\"k:{}\"") || (expected.At(Managers) is null
            && (LacksKey().IsMatch(step.Body.Text())
                || (step.IsCustom && step.Resource.EndsWith("/status", StringComparison.Ordinal)))));

    /// <summary>A change of managers is stored, so it is one of the resource version too.</summary>
    private static bool DiffersOnlyInManagers(Step step, JsonNode expected, JsonNode actual)
    {
        (expected, actual) = (expected.DeepClone(), actual.DeepClone());
        foreach (JsonNode response in (JsonNode[])[expected, actual])
        {
            response.At(Managers).Detach();
            response.At("body.metadata.resourceVersion").Detach();
        }

        return Mismatch.Find(step, expected, actual).Count == 0;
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

    private static bool NamesWebhookService(JsonNode response) =>
        response.TextAt("body.message").Contains("clientConfig.service.name", StringComparison.OrdinalIgnoreCase);

    /// <summary>It does not notice other resources than CPU and memory in a container that had none.</summary>
    private static bool ResizesOtherResources(JsonNode expected, JsonNode actual) =>
        actual.TextAt("body.message").Contains("only cpu and memory resources")
        && !expected.TextAt("body.message").Contains("only cpu and memory resources");

    /// <summary>With a selector, a full page may have a token although the next one is empty.</summary>
    private static bool EndsPageOtherwise(Step step, JsonNode expected, JsonNode actual) =>
        step.Path.Contains("Selector=")
        && (expected.TextAt("body.metadata.continue") is "") != (actual.TextAt("body.metadata.continue") is "")
        && NamesIn(expected).SequenceEqual(NamesIn(actual));

    private static IEnumerable<string> NamesIn(JsonNode page) => page.Tree().OfType<JsonObject>()
        .Select(static node => node.TextAt("metadata.name")).Where(static name => name.Length > 0);

    /// <summary>A write of a scale that leaves the replicas to their manager gives that one a second entry.</summary>
    private static bool SplitsManager(JsonNode expected) => expected.At(Managers).Children()
        .GroupBy(static each => $"{each["manager"]} {each["operation"]} {each["apiVersion"]} {each["subresource"]}")
        .Any(static entries => entries.Count() > 1);

    /// <summary>Server-side apply turns an object or a list into null when it takes the last field out.</summary>
    private static bool LosesEmptied(Step step, JsonNode expected, JsonNode actual)
    {
        if (expected.TextAt("body.message").Contains("Invalid value: \"null\""))
        {
            return !step.Body.Text().Contains("null") || expected.TextAt("body.message").Contains("object: \"null\"")
                || expected.TextAt("body.message").Contains("array: \"null\"");
        }

        HashSet<string> kept = [.. expected.Tree().Select(JsonTrees.Pointer)];
        return (int)expected["code"]! == 200 && actual.At("body.spec").Tree().Concat(actual.At("body.status").Tree())
            .Any(node => node.Text() is "{}" or "[]" && !kept.Contains(node.Pointer()));
    }

    [GeneratedRegex(@"^(deprecated\.daemonset\.template\.generation|autoscaling\.alpha\.kubernetes\.io/.*)$")]
    private static partial Regex ConvertedNames();

    [GeneratedRegex("""[dD]ata":\{\}""")]
    private static partial Regex EmptyData();

    /// <summary>The table cell of a paramRef that has no selector.</summary>
    [GeneratedRegex("^(<unset>|[^=&]*/[^=&]*)$")]
    private static partial Regex NamedParameter();

    /// <summary>Only in the metadata of an embedded object does Kubernetes put a map's key in brackets.</summary>
    [GeneratedRegex("""(?<=unknown field "[^"]*)\[([^\]]*)\](?=[^"]*metadata\.)""")]
    private static partial Regex MapKeys();

    /// <summary>An empty element, a condition without a type, or the managers of a template.</summary>
    [GeneratedRegex("""\[\{\}|conditions.*\{(?![^}]*"type")|"fieldsV1":\[""")]
    private static partial Regex LacksKey();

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
