using System.Text;
using Keelson.ApiServer.Registry.ManagedFields;
using Keelson.ApiServer.Requests;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Handlers;

/// <summary>Reads and validates the options of writes (apimachinery, apis/meta/v1/validation/validation.go).</summary>
internal static class RequestOptions
{
    public const string All = "All";

    private const string IgnoreReadError = "ignoreStoreReadErrorWithClusterBreakingPotential";

    /// <summary>Null if the query's options are valid.</summary>
    public static StatusError? Check(ApiCall call, IReadOnlyList<string> dryRun)
    {
        string kind = call.Info.Verb switch
        {
            "create" => "CreateOptions",
            "update" => "UpdateOptions",
            "patch" => "PatchOptions",
            _ => "DeleteOptions",
        };
        StatusCause?[] causes = [CheckForce(call), CheckManager(call), CheckDryRun(dryRun), CheckValidation(call)];
        return Array.TrueForAll(causes, static cause => cause is null)
            ? null
            : Refuse(kind, [.. causes.OfType<StatusCause>()]);
    }

    /// <summary>The options in the query; null for a deletion, which may have them in its body.</summary>
    public static ApiDocument? Read(ApiCall call, IReadOnlyList<string> dryRun)
    {
        (string manager, string validation) = (call.Query("fieldManager"), call.Query("fieldValidation"));
        List<string>? stages = dryRun.Count == 0 ? null : [.. dryRun];
        return call.Info.Verb switch
        {
            "create" => new CreateOptions { DryRun = stages, FieldManager = manager, FieldValidation = validation },
            "update" => new UpdateOptions { DryRun = stages, FieldManager = manager, FieldValidation = validation },
            "patch" => new PatchOptions
            {
                DryRun = stages,
                FieldManager = manager,
                FieldValidation = validation,
                Force = call.Http.Request.HasParameter("force") ? call.IsTrue("force") : null,
            },
            _ => null,
        };
    }

    /// <summary>Null if the options are valid.</summary>
    public static StatusError? Check(DeleteOptions options)
    {
        List<StatusCause> causes = [];
        if (options is { OrphanDependents: not null, PropagationPolicy: { } both })
        {
            causes.Add(Invalid(
                "propagationPolicy", $"\"{both}\"", "orphanDependents and deletionPropagation cannot be both set"));
        }

        if (options.PropagationPolicy is { } policy and not ("Foreground" or "Background" or "Orphan"))
        {
            causes.Add(Unsupported(
                "propagationPolicy", $"\"{policy}\"", "\"Foreground\", \"Background\", \"Orphan\", \"nil\""));
        }

        if (CheckDryRun(options.DryRun ?? []) is { } dryRun)
        {
            causes.Add(dryRun);
        }

        if (options.IgnoreStoreReadErrorWithClusterBreakingPotential == true)
        {
            causes.AddRange(ConflictsOf(options).Select(
                static other => Invalid(IgnoreReadError, "true", $"cannot be set together with .{other}")));
        }

        return causes.Count == 0 ? null : Refuse("DeleteOptions", causes);
    }

    /// <summary>Null if the only value is "All", or there is none.</summary>
    private static StatusCause? CheckDryRun(IReadOnlyList<string> values)
    {
        string all = string.Join(',', values.Select(static value => $"\"{value}\""));
        return values.All(static value => value == All)
            ? null
            : Unsupported("dryRun", $"[{all}]", $"\"{All}\"");
    }

    /// <param name="kind">"DeleteOptions", for example.</param>
    /// <param name="causes">Must not be empty.</param>
    private static StatusError Refuse(string kind, List<StatusCause> causes)
    {
        const string Group = "meta.k8s.io";
        IEnumerable<string> texts = causes.Select(static cause => $"{cause.Field}: {cause.Message}");
        string all = causes.Count == 1 ? texts.First() : $"[{string.Join(", ", texts)}]";
        return new StatusError(422, "Invalid", $"{kind}.{Group} \"\" is invalid: {all}")
        {
            Group = Group,
            Kind = kind,
            Causes = causes,
        };
    }

    /// <summary>Options that cannot be combined with the deletion of an unreadable object.</summary>
    private static IEnumerable<string> ConflictsOf(DeleteOptions options)
    {
        (string Name, bool IsSet)[] others =
        [
            ("dryRun", options.DryRun is { Count: > 0 }),
            ("propagationPolicy", options.PropagationPolicy is not null),
            ("orphanDependents", options.OrphanDependents is not null),
            ("gracePeriodSeconds", options.GracePeriodSeconds is not null),
            ("preconditions", options.Preconditions is not null),
        ];
        return others.Where(static other => other.IsSet).Select(static other => other.Name);
    }

    private static bool IsApply(ApiCall call) => call.Info.Verb == "patch" && call.BodyType == PatchFormat.Apply;

    /// <summary>Only server-side apply accepts "force".</summary>
    private static StatusCause? CheckForce(ApiCall call) =>
        call.Info.Verb != "patch" || IsApply(call) || !call.Http.Request.HasParameter("force")
        ? null
        : new StatusCause
        {
            Reason = "FieldValueForbidden",
            Message = "Forbidden: may not be specified for non-apply patch",
            Field = "force",
        };

    /// <summary>
    /// The field manager's name is stored in managedFields, so its length and characters are limited.
    /// </summary>
    private static StatusCause? CheckManager(ApiCall call)
    {
        string name = call.Query("fieldManager");
        if (name.Length == 0 && IsApply(call))
        {
            return new StatusCause
            {
                Reason = "FieldValueRequired",
                Message = "Required value: is required for apply patch",
                Field = "fieldManager",
            };
        }

        if (Encoding.UTF8.GetByteCount(name) > ManagerNames.BytesMax)
        {
            return new StatusCause
            {
                Reason = "FieldValueTooLong",
                Message = $"Too long: may not be more than {ManagerNames.BytesMax} bytes",
                Field = "fieldManager",
            };
        }

        int index = name.AsSpan().IndexOfAnyInRange('\0', '\x1f');
        return index < 0 ? null : Invalid(
            "fieldManager",
            $"\"{string.Concat(name.Select(static c => c < ' ' ? $"\\x{(int)c:x2}" : $"{c}"))}\"",
            $"invalid character U+{(int)name[index]:X4} (at position {index})");
    }

    private static StatusCause? CheckValidation(ApiCall call)
    {
        string value = call.Query("fieldValidation");
        return value is "" or "Ignore" or "Strict" or "Warn"
            ? null
            : Unsupported("fieldValidation", $"\"{value}\"", "\"\", \"Ignore\", \"Strict\", \"Warn\"");
    }

    private static StatusCause Invalid(string field, string value, string why) =>
        new() { Reason = "FieldValueInvalid", Message = $"Invalid value: {value}: {why}", Field = field };

    private static StatusCause Unsupported(string field, string value, string supported) => new()
    {
        Reason = "FieldValueNotSupported",
        Message = $"Unsupported value: {value}: supported values: {supported}",
        Field = field,
    };
}
