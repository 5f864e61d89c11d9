using Keelson.ApiServer.Authentication.Configuration;
using Keelson.ApiServer.Requests;
using Keelson.Cel;
using Keelson.Cel.Evaluation;
using Keelson.Cel.Types;
using Keelson.Cel.Values;
using Keelson.Objects.AuthorizationV1;

namespace Keelson.ApiServer.Authorization.Webhooks;

/// <summary>
/// What the match conditions of a webhook see: the spec of its review, in which empty strings are there too (apiserver,
/// pkg/authorization/cel/compile.go).
/// </summary>
internal static class RequestVariable
{
    private const string Resource = "resourceAttributes";
    private const string Path = "nonResourceAttributes";

    private static readonly CelType Requirements = CelType.ListOf(
        TypeOf("SelectorRequirement", ["key", "operator"], ("values", CelType.ListOf(CelType.String))));

    public static CelEnvironment Environment { get; } = CelEnvironment.ForStored.With("request", CelType.Object(
        "kubernetes.SubjectAccessReviewSpec",
        new Dictionary<string, CelType>(UserVariable.FieldsWith("user"))
        {
            [Path] = TypeOf("NonResourceAttributes", ["path", "verb"]),
            [Resource] = TypeOf(
                "ResourceAttributes",
                ["namespace", "verb", "group", "version", "resource", "subresource", "name"],
                ("fieldSelector", TypeOf("FieldSelectorAttributes", ["rawSelector"], ("requirements", Requirements))),
                ("labelSelector", TypeOf("LabelSelectorAttributes", ["rawSelector"], ("requirements", Requirements)))),
        }));

    public static CelBindings Bind(UserInfo user, SubjectAccessReviewSpec spec)
    {
        Dictionary<string, CelValue> fields = UserVariable.ValuesOf(user, "user");
        if (spec.NonResourceAttributes is { } path)
        {
            fields[Path] = MapOf([("path", path.Path), ("verb", path.Verb)]);
        }
        else
        {
            fields[Resource] = ValueOf(spec.ResourceAttributes!);
        }

        return new CelBindings().Set("request", CelMap.Of(fields));
    }

    private static CelType TypeOf(string name, string[] texts, params (string Name, CelType Type)[] others) =>
        CelType.Object(
            $"kubernetes.{name}", texts.Select(static text => (text, CelType.String)).Concat(others).ToDictionary());

    private static CelMap MapOf((string Name, string Text)[] texts, params (string Name, CelValue? Value)[] others) =>
        CelMap.Of(
        [
            .. texts.Select(static text => KeyValuePair.Create<string, CelValue>(text.Name, new CelString(text.Text))),
            .. from item in others where item.Value is not null select KeyValuePair.Create(item.Name, item.Value!),
        ]);

    private static CelMap ValueOf(ResourceAttributes asked) => MapOf(
        [
            ("namespace", asked.Namespace), ("verb", asked.Verb), ("group", asked.Group), ("version", asked.Version),
            ("resource", asked.Resource), ("subresource", asked.Subresource), ("name", asked.Name),
        ],
        ("fieldSelector",
            ValueOf(asked.FieldSelector?.Requirements!.Select(
                static requirement => (requirement.Key, requirement.Operator, requirement.Values)))),
        ("labelSelector",
            ValueOf(asked.LabelSelector?.Requirements!.Select(
                static requirement => (requirement.Key, requirement.Operator, requirement.Values)))));

    private static CelMap? ValueOf(IEnumerable<(string Key, string Operator, List<string>? Values)>? requirements) =>
        requirements is null ? null : MapOf([], ("requirements", CelList.Of(requirements.Select(static requirement =>
            MapOf(
                [("key", requirement.Key), ("operator", requirement.Operator)],
                ("values", CelList.Of(requirement.Values ?? [])))))));
}
