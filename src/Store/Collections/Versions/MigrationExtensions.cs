using System.Text.Json.Nodes;

namespace Keelson.Store;

/// <summary>For the functions that <see cref="StoreCollection{T}.Version"/> takes.</summary>
public static class MigrationExtensions
{
    /// <summary>Gives a member another name. Does nothing if the object does not have it.</summary>
    /// <param name="json">The object.</param>
    /// <param name="name">The member's name as it is stored.</param>
    /// <param name="newName">Its new name. A member that has this name already is replaced.</param>
    public static void Rename(this JsonObject json, string name, string newName)
    {
        ArgumentNullException.ThrowIfNull(json);
        if (json.TryGetPropertyValue(name, out JsonNode? value))
        {
            json.Remove(name);
            json[newName] = value;
        }
    }
}
