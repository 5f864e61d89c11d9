using Keelson.ApiServer.Requests;
using Keelson.Cel.Types;
using Keelson.Cel.Values;

namespace Keelson.ApiServer.Authentication.Configuration;

/// <summary>A user as expressions see one. The field with the name is called "username" or "user".</summary>
internal static class UserVariable
{
    public static Dictionary<string, CelType> FieldsWith(string name) => new()
    {
        [name] = CelType.String,
        ["uid"] = CelType.String,
        ["groups"] = CelType.ListOf(CelType.String),
        ["extra"] = CelType.MapOf(CelType.String, CelType.ListOf(CelType.String)),
    };

    public static Dictionary<string, CelValue> ValuesOf(UserInfo user, string name) => new()
    {
        [name] = new CelString(user.Name),
        ["uid"] = new CelString(user.Uid),
        ["groups"] = CelList.Of(user.Groups),
        ["extra"] = CelMap.Of(
            user.Extra.Select(static pair => KeyValuePair.Create<string, CelValue>(pair.Key, CelList.Of(pair.Value)))),
    };
}
