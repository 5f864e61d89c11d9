using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Keelson.Compare.Cases;

namespace Keelson.Compare.Running;

/// <summary>
/// Differences in parts of a response that are kept on purpose. Like <see cref="UpstreamDefects"/> and AvoidedInputs,
/// all are listed in tests/Compare/README.md or docs/kubernetes/compatibility.md.
/// </summary>
internal static partial class AcceptedDifferences
{
    /// <summary>Takes them out of a response.</summary>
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

            RemoveFromCells(step, node);
        }

        if (SyntaxError().IsMatch(response.TextAt("body.message")))
        {
            response["body"]!["message"] = "syntax error";
        }

        if (step.ContentType.Contains("strategic", StringComparison.Ordinal))
        {
            response.Tree().FindAll(static node => node is JsonValue && node.ToString().Contains("unknown field"))
                .ForEach(static text => text.ReplaceWith(StepsInMap().Replace(text.ToString(), "")));
        }

        RemoveEchoes(step, response);
        response[ManagerDefects.EmptiesApplied].Detach();

        // Only the status subresource and a deletion show this field of an ExternalName.
        if ((step.Method == "DELETE" || step.Resource.EndsWith("/status", StringComparison.Ordinal))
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
            (response["warnings"] as JsonArray)?.RemoveAll(static text =>
                text!.ToString().Contains("spec.template") || text.ToString().Contains("\"volume \\\""));
        }
    }

    /// <summary>Where Kubernetes shows its Go types and storage keys, Keelson speaks of what the client sent.</summary>
    public static string WithoutInternals(string error) =>
        UnknownFields().Replace(
            MapKeys().Replace(FloatKeys().Replace(Internals().Replace(error, ""), WithoutExponent), ".$1"),
            static fields => string.Join(", ", fields.Value.Split(", ").Order(StringComparer.Ordinal)));

    private static void RemoveFromCells(Step step, JsonObject node)
    {
        // Kubernetes prints a paramRef's selector as a Go structure.
        if (step.Resource.Contains("policybindings") && node["cells"] is JsonArray { Count: > 2 } binding
            && !NamedParameter().IsMatch($"{binding[2]}"))
        {
            binding[2] = "selector";
        }

        // It prints a current metric without a value as a Go pointer.
        if (step.Resource.Contains("/horizontalpodautoscalers") && node["cells"] is JsonArray { Count: > 2 } scaler)
        {
            scaler[2] = $"{scaler[2]}".Replace("<nil>", "<unknown>");
        }

        // Kubernetes gives these rows a cell without a column.
        if (step.Resource.Contains("/ipaddresses") && node["cells"] is JsonArray { Count: 3 } cells)
        {
            cells.RemoveAt(2);
        }
    }

    /// <summary>Errors that only one of the servers adds to those of an object that is invalid anyway.</summary>
    private static bool IsSecondary(string error, string all) =>
        (error.Contains(".default") && error.Contains("must be of type") && all.Contains("values: \"array\""))
        || (UnsupportedFraction().IsMatch(error) && all.Contains("must be of type integer: \"number\""))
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
            var metadata = response.At("body.metadata") as JsonObject;
            metadata?.Where(static member => member.Value is null).ToList().ForEach(each => metadata.Remove(each.Key));
        }

        if (step.IsDryRun && (int)response["code"]! == 201)
        {
            response.At("body.metadata.resourceVersion").Detach();
        }
    }

    [GeneratedRegex(@"^(deprecated\.daemonset\.template\.generation|autoscaling\.alpha\.kubernetes\.io/.*)$")]
    private static partial Regex ConvertedNames();

    /// <summary>In a parameter of the query. If there are several, each server may name another.</summary>
    [GeneratedRegex(
        "^(found '|unable to parse requirement|invalid (field )?selector|invalid continue token)"
        + @"|strconv\.Parse(Int|Uint)|must be a whole number|gracePeriodSeconds is not an integer")]
    private static partial Regex SyntaxError();

    /// <summary>After a strategic merge patch, Kubernetes leaves a map's keys out of an unknown field's path.</summary>
    [GeneratedRegex("""(?<=\.(properties|attributes|capacity|counters))[^"]*(?=\.unknown\\*")""")]
    private static partial Regex StepsInMap();

    /// <summary>Kubernetes cuts the fraction off a number before it looks for it in an enum of integers.</summary>
    [GeneratedRegex(@"Unsupported value: -?\d+\.\d+:")]
    private static partial Regex UnsupportedFraction();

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

    [GeneratedRegex(
        """
        (?<=value:\ )(\[?\{.*\}\]?|"\{.*\}"|"map\[.*\]"|\[\]|null)(?=:\ |\ \(Field)  # a structure
        | (?<=^spec\.versions:\ Invalid\ value:\ )\[.*\](?=:\ must)
        | (?<=distinguisherMethod\.type:\ Unsupported\ value:\ )"[^"]*"
        | (?<=supported\ values:\ )"MountOption",\x20
        # A dry run has an allocator of its own, with other words.
        | (?<=failed\ to\ allocate\ IP\ \S+\ the\ provided\ ).*(?=\ \(Field)
        | \n.*(?=\ \(Field)                                                         # the diff of two
        | StorageError:.*AdditionalErrorMsg:\x20
        # Why a body, a patch or a URL cannot be read.
        | (?<=cannot\ be\ handled\ as\ a\ \w+:\ |^patch:\ Invalid\ value:\ "(\\.|[^"\\])*":\ )(?!strict).*
        | (?<=error\ in\ our\ request|valid\ URL:|provided\ is\ unrecognized).*
        | (?<=^failed\ to\ convert\ new\ object|contents\ redacted>).*
        | (?<=:\ expected\ [a-z\ ()]+,\ got\ ).*
        """,
        RegexOptions.Singleline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Internals();
}
