using Keelson.Objects.Patches;
using Keelson.Objects.Tables;

namespace Keelson.Objects.Schemas;

/// <summary>The schemas of built-in types, made from their tables when they are first needed.</summary>
internal static class TableSchemas
{
    private static readonly Schema Text = new() { Type = SchemaType.String };
    private static readonly Schema Json = new() { PreservesUnknown = true, IsNullable = true, IsAtomic = true };
    private static readonly Lock Building = new();
    private static readonly Dictionary<(TypeTable Table, bool IsAtomic), Schema> Built = [];
    private static readonly Lazy<Schema> OfMetadata = new(static () => Of(MetaV1.ObjectMeta.Table));

    /// <summary>The schema of the metadata of every object.</summary>
    public static Schema Metadata => OfMetadata.Value;

    /// <summary>The schema of a whole object: the fields of the table, with apiVersion and kind.</summary>
    public static Schema OfKind(TypeTable table) => new()
    {
        Type = SchemaType.Object,
        Properties = new Dictionary<string, Schema>(Of(table).Properties) { ["apiVersion"] = Text, ["kind"] = Text },
    };

    public static Schema Of(TypeTable table)
    {
        lock (Building)
        {
            return Build(table, table.IsAtomic);
        }
    }

    private static Schema Build(TypeTable table, bool isAtomic)
    {
        if (Built.TryGetValue((table, isAtomic), out Schema? known))
        {
            return known;
        }

        // Registered before its fields are built, because a type may contain itself.
        Dictionary<string, Schema> properties = [];
        Schema schema = Built[(table, isAtomic)] = new Schema
        {
            Type = SchemaType.Object,
            Properties = properties,
            IsAtomic = isAtomic,
        };
        foreach (FieldRow field in table.Fields)
        {
            // The one reference whose fields have different owners: users name a claim, the controller adds its uid.
            bool isGranular = (table.Name, field.Name) is ("PersistentVolumeSpec", "claimRef");
            properties.Add(field.Name, isGranular ? Build(field.Object!, isAtomic: false) : Build(field));
        }

        if (table.Name == "PersistentVolumeClaim")
        {
            // The one kind that is also part of another: manifests of StatefulSets name it in their templates.
            properties["apiVersion"] = properties["kind"] = Text;
        }

        return schema;
    }

    private static Schema Build(FieldRow field) => field.Shape switch
    {
        FieldShape.List => new Schema
        {
            Type = SchemaType.Array,
            Items = field.ListKeys.Count > 0 ? BuildKeyed(field) : BuildValue(field, isAtomic: false),
            ListType = field.ListKeys.Count > 0 ? ListType.Map : field.IsSet ? ListType.Set : ListType.Atomic,
            ListKeys = field.ListKeys,
        },
        FieldShape.Map => new Schema
        {
            Type = SchemaType.Object,
            Values = BuildValue(field, isAtomic: false),
            AllowsOthers = true,
            IsAtomic = field.IsAtomic,
        },
        _ => BuildValue(field, field.IsAtomic),
    };

    private static Schema BuildValue(FieldRow field, bool isAtomic) => field.Type switch
    {
        FieldType.Object => Build(field.Object!, isAtomic || field.Object!.IsAtomic),
        FieldType.Text => Text,
        FieldType.Bool => new Schema { Type = SchemaType.Boolean },
        FieldType.Int32 => new Schema { Type = SchemaType.Integer, Format = "int32" },
        FieldType.Int64 => new Schema { Type = SchemaType.Integer, Format = "int64" },
        FieldType.Double => new Schema { Type = SchemaType.Number, Format = "double" },
        FieldType.Bytes => new Schema { Type = SchemaType.String, Format = "byte" },
        FieldType.Time or FieldType.MicroTime => new Schema { Type = SchemaType.String, Format = "date-time" },
        FieldType.Quantity => new Schema { Type = SchemaType.IntOrString, Format = Schema.QuantityFormat },
        FieldType.IntOrString => new Schema { Type = SchemaType.IntOrString },
        FieldType.Strings => new Schema { Type = SchemaType.Array, Items = Text },
        _ => Json,
    };

    /// <summary>The items of a list with keys. An applied item may leave out a key that has a default.</summary>
    private static Schema BuildKeyed(FieldRow list)
    {
        Schema item = BuildValue(list, isAtomic: false);
        var properties = new Dictionary<string, Schema>(item.Properties);
        foreach (string key in list.ListKeys)
        {
            Schema plain = properties[key];
            DocumentScalar? given = (list.Object!.Name, key) switch
            {
                ("ContainerPort" or "ServicePort", "protocol") => new(ScalarKind.Text, "TCP"),
                ("AllocatedDeviceStatus", "shareID") or ("ObjectReference", _) => null,
                ("FlowSchemaCondition" or "PriorityLevelConfigurationCondition", _) => null,
                _ => plain.Type == SchemaType.Integer ? new(ScalarKind.Number, "0") : new(ScalarKind.Text, ""),
            };
            properties[key] = new Schema { Type = plain.Type, Format = plain.Format, Default = given };
        }

        return new Schema { Type = SchemaType.Object, Properties = properties, IsAtomic = item.IsAtomic };
    }
}
